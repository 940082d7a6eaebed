/**
 * Decides the next safe step for an ensemble, without side effects. This package imports {@code desired}, {@code
 * observed} and {@code plan}.
 *
 * <p>{@code Rollout} is the entry point. Each sub-package imports only the ones listed after it: {@code repair}, {@code
 * change}, {@code lifecycle}, {@code membership}, {@code gate}, {@code situation}, {@code decision}.
 */
package dev.ensembled.reconciler.rollout;
