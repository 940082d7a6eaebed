/**
 * Derives the changes in each ensemble's rollout and health from the results of its cycles. No decision depends on
 * them.
 */
package dev.ensembled.telemetry.progress;
