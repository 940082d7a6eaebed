/**
 * Runs one reconcile cycle for one ensemble, using interfaces that the platforms implement. This package imports the
 * other reconciler packages.
 */
package dev.ensembled.reconciler.cycle;
