/** Decides what returns an ensemble to full strength, and explains why a member is unavailable. */
package dev.ensembled.reconciler.rollout.repair;
