/** The checks that repairs, changes and stops share, above all those before a healthy member is disrupted. */
package dev.ensembled.reconciler.rollout.gate;
