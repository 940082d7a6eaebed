/**
 * Plain data types for the observed state, as reported by the platform and the servers. This package depends only on
 * {@code spec}.
 */
package dev.ensembled.reconciler.observed;
