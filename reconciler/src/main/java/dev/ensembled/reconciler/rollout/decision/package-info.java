/** The result of deciding: a step, or the gate that holds it. Depends on no other package of the rollout. */
package dev.ensembled.reconciler.rollout.decision;
