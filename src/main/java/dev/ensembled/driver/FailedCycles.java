package dev.ensembled.driver;

import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.state.InMemoryState;
import dev.ensembled.reconciler.state.PerEnsemble;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * The cycles of each ensemble that failed in a row. The log has each failure once, until another one or a success follows.
 * Thread-safe for different ensembles.
 */
final class FailedCycles {
    private static final Logger LOG = Logger.getLogger(FailedCycles.class);
    private static final Row NONE = new Row(0, Optional.empty());

    private final PerEnsemble<Row> rows;

    FailedCycles(InMemoryState state) {
        this.rows = state.perEnsemble();
    }

    /**
     * Failures in a row.
     *
     * @param reason of the last one; empty if there were only conflicts with other writers
     */
    private record Row(int length, Optional<String> reason) {}

    /** Whether the last cycle of an ensemble failed. */
    boolean any(EnsembleId id) {
        return rows.containsKey(id);
    }

    /** Adds a cycle that another writer prevented; returns how many have failed in a row. */
    int conflict(EnsembleId id, String reason) {
        LogEntry.of("state changed meanwhile, deciding again")
                .with(LogKey.ENSEMBLE, id)
                .with(LogKey.CLASS, "conflict")
                .with(LogKey.REASON, reason)
                .info(LOG);
        return add(id, rows.getOrDefault(id, NONE).reason());
    }

    /**
     * Adds a cycle that failed; returns how many have failed in a row.
     *
     * @param bug logged with its stack trace; null if the failure is an expected one
     */
    int failure(EnsembleId id, String reason, Throwable bug) {
        if (!rows.getOrDefault(id, NONE).reason().equals(Optional.of(reason))) {
            LogEntry.of("reconcile cycle failed")
                    .with(LogKey.ENSEMBLE, id)
                    .with(LogKey.CLASS, "retry")
                    .with(LogKey.REASON, reason)
                    .log(LOG, bug == null ? Logger.Level.WARN : Logger.Level.ERROR, bug);
        }
        return add(id, Optional.of(reason));
    }

    private int add(EnsembleId id, Optional<String> reason) {
        int length = rows.getOrDefault(id, NONE).length() + 1;
        rows.put(id, new Row(length, reason));
        return length;
    }

    /** Ends the row. */
    void success(EnsembleId id) {
        Row ended = rows.remove(id);
        if (ended != null && ended.reason().isPresent()) {
            LogEntry.of("reconcile cycle succeeds again")
                    .with(LogKey.ENSEMBLE, id)
                    .info(LOG);
        }
    }
}
