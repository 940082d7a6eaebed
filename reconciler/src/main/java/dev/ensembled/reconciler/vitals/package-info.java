/**
 * Findings about an ensemble that is at risk, such as a slow disk or a filling heap. Pure; no step depends on a
 * finding. Imports {@code spec} and {@code observed}.
 */
package dev.ensembled.reconciler.vitals;
