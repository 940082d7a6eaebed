/** Decides which servers may start without data, and how the membership is reconfigured. */
package dev.ensembled.reconciler.rollout.membership;
