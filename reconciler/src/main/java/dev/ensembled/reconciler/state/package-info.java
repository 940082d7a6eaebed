/** What a process keeps in memory for each ensemble, and forgets when the ensemble is gone. Imports {@code spec}. */
package dev.ensembled.reconciler.state;
