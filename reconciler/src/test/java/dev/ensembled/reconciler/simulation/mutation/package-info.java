/** Mutations. Each disables one rule of the code under test, and the oracle must detect it. */
package dev.ensembled.reconciler.simulation.mutation;
