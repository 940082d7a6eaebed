/**
 * Computes the desired state for an accepted spec: the membership, the configuration and the manifests. This package
 * has no side effects, and depends on {@code spec} and {@code observed}.
 */
package dev.ensembled.reconciler.desired;
