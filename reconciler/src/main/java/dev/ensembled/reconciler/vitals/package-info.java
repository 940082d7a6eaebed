/**
 * Findings about an ensemble that is at risk, such as a slow disk or a heap that fills. Pure; no step depends on a finding. Imports
 * {@code spec} and {@code observed}.
 */
package dev.ensembled.reconciler.vitals;
