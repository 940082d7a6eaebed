/** Decides the operations that affect all servers at once: stop and start, backup, restore and rollback. */
package dev.ensembled.reconciler.rollout.lifecycle;
