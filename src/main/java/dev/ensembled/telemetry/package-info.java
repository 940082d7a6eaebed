/**
 * Reports what changes. {@code progress} derives the changes, and the other sub-packages turn them into logs,
 * notifications, metrics and traces. No decision depends on this package, and it persists nothing.
 */
package dev.ensembled.telemetry;
