/**
 * The in-memory state that a process keeps for each ensemble and discards when the ensemble is gone. This package
 * imports {@code spec}.
 */
package dev.ensembled.reconciler.state;
