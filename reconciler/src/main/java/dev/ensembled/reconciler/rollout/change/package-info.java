/** Decides the steps toward the spec: releasing the pod template, restarts, volumes and placement. */
package dev.ensembled.reconciler.rollout.change;
