/**
 * Parses YAML into size-limited trees that record the location of each value. Knows nothing about ensembles, and
 * imports no other package of the reconciler.
 */
package dev.ensembled.reconciler.spec.yaml;
