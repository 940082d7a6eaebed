/**
 * Computes the difference between the desired and the observed state, as an ordered list of changes with reasons. This
 * package has no side effects, and imports {@code desired} and {@code observed}.
 */
package dev.ensembled.reconciler.plan;
