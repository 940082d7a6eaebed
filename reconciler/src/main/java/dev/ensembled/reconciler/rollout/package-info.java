/**
 * Decides the next safe step for an ensemble; pure. Imports {@code desired}, {@code observed} and {@code plan}.
 *
 * <p>{@code Rollout} is the entry point. Each sub-package imports only those after it: {@code repair}, {@code change}, {@code lifecycle},
 * {@code membership}, {@code gate}, {@code situation}, {@code decision}.
 */
package dev.ensembled.reconciler.rollout;
