package dev.ensembled.reconciler.cycle;

import dev.ensembled.reconciler.cycle.ReconcileCycle.Attempt;
import dev.ensembled.reconciler.cycle.ReconcileCycle.Result;
import dev.ensembled.reconciler.history.History;
import dev.ensembled.reconciler.history.RecordedChanges;
import dev.ensembled.reconciler.history.RecordedCycle;
import dev.ensembled.reconciler.history.RecordedCycle.Held;
import dev.ensembled.reconciler.history.RecordedCycle.Taken;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.RolloutStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.state.PerEnsemble;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Records each cycle in its ensemble's history, and writes the history when it has changed. The stored history is read
 * once and then cached. A store failure never aborts a cycle: a later cycle retries the write after a delay. A step is
 * lost if the daemon exits, or the status write fails, before the history is written.
 */
final class HistoryRecorder {
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    private final EnsembleStore store;
    private final PerEnsemble<CachedHistory> cache;
    private final SeenSpecs specs;

    HistoryRecorder(EnsembleStore store) {
        this.store = store;
        this.cache = store.inMemory().perEnsemble();
        this.specs = new SeenSpecs(store.inMemory());
    }

    /**
     * A cached history.
     *
     * @param stored the history as last read or written; empty if it could not be read yet
     * @param current the history including unwritten changes
     * @param pausedUntil when to retry after a store failure
     */
    private record CachedHistory(Optional<History> stored, History current, Instant pausedUntil) {
        static final CachedHistory NOTHING = new CachedHistory(Optional.empty(), History.EMPTY, Instant.MIN);

        static CachedHistory stored(History history) {
            return new CachedHistory(Optional.of(history), history, Instant.MIN);
        }

        boolean isDirty() {
            return !stored.equals(Optional.of(current));
        }

        CachedHistory with(History changed) {
            return new CachedHistory(stored, changed, pausedUntil);
        }

        CachedHistory failedAt(Instant now) {
            return new CachedHistory(stored, current, now.plus(RETRY_DELAY));
        }
    }

    /**
     * Notes the spec of an ensemble that a different replica reconciles, so that its next change can be recorded after
     * a failover.
     */
    void follow(StoredEnsemble accepted) {
        specs.changes(accepted);
    }

    /** Records a cycle, including its step if that was taken, and returns the updated history. */
    History record(Result result, Instant now) {
        EnsembleId id = result.ensemble().id();
        Optional<RecordedChanges> changes = specs.changes(result.ensemble());
        CachedHistory before = cache.getOrDefault(id, CachedHistory.NOTHING);
        CachedHistory read = before.stored().isEmpty() ? read(id, before, now) : before;
        if (read.stored().isPresent()) {
            CachedHistory changed = read.with(read.current().after(cycle(result, now, changes)));
            cache.put(id, changed.isDirty() ? write(id, changed, now) : changed);
            return changed.current();
        }
        cache.put(id, read);
        return read.current();
    }

    private CachedHistory read(EnsembleId id, CachedHistory before, Instant now) {
        if (now.isBefore(before.pausedUntil())) {
            return before;
        }
        try {
            return CachedHistory.stored(store.history(id));
        } catch (RetryLaterException e) {
            return before.failedAt(now);
        }
    }

    private CachedHistory write(EnsembleId id, CachedHistory changed, Instant now) {
        if (now.isBefore(changed.pausedUntil())) {
            return changed;
        }
        try {
            store.writeHistory(id, changed.stored().orElseThrow(), changed.current());
            return CachedHistory.stored(changed.current());
        } catch (WriteConflictException e) {
            // A different daemon has written the history. Read it again in the next cycle.
            return CachedHistory.NOTHING;
        } catch (RetryLaterException e) {
            return changed.failedAt(now);
        }
    }

    private static RecordedCycle cycle(Result result, Instant now, Optional<RecordedChanges> changes) {
        return new RecordedCycle(
                result.ensemble().source().map(SourceStatus::commit).orElse(""),
                result.ensemble().generation(),
                result.observed(),
                result.attempt()
                        .filter(attempt -> attempt.outcome().isApplied())
                        .map(HistoryRecorder::taken),
                held(result),
                result.decision().isDone(),
                now,
                changes);
    }

    private static Taken taken(Attempt attempt) {
        return new Taken(attempt.step(), attempt.reason(), attempt.began(), attempt.ended());
    }

    /** Returns the gate in the status, which the rollout, the platform or a failed sanity test may have closed. */
    private static Optional<Held> held(Result result) {
        RolloutStatus rollout = result.status().rollout();
        return Optional.ofNullable(rollout)
                .flatMap(reported -> Optional.ofNullable(reported.gate()))
                .flatMap(Gate::named)
                .map(gate -> new Held(gate, rollout.reason(), result.stalled()));
    }
}
