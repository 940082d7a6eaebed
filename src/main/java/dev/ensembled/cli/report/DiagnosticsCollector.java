package dev.ensembled.cli.report;

import dev.ensembled.client.EnsembleResource;

/** Collects diagnostics for a report from the environment in which the ensembles run: a cluster, or this machine. */
public interface DiagnosticsCollector extends AutoCloseable {

    /** Adds the daemon: its version, its state and its log. */
    void addDaemon(Report report);

    /**
     * Adds an ensemble: its objects, events and logs, and the responses of its servers.
     *
     * @param directory the directory in the report, with a trailing slash
     */
    void addEnsemble(Report report, EnsembleResource ensemble, String directory);

    @Override
    void close();
}
