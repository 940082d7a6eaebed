/**
 * The types that represent a decision: a step, or the gate that blocks it. This package depends on no other rollout
 * package.
 */
package dev.ensembled.reconciler.rollout.decision;
