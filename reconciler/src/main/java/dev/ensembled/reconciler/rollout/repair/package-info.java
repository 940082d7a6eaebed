/** Decides the steps that return an ensemble to full health, and explains why a member is unavailable. */
package dev.ensembled.reconciler.rollout.repair;
