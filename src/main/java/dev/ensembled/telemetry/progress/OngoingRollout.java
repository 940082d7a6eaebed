package dev.ensembled.telemetry.progress;

import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/** A rollout in progress. Used by one thread at a time. */
final class OngoingRollout {
    private final Instant began;
    private boolean planned;
    private int restarts;
    private int leaderChanges;

    OngoingRollout(Instant began) {
        this.began = began;
    }

    void reportPlannedRestarts(Subject subject, EnsembleStatus status, Consumer<Consumer<ProgressListener>> changes) {
        if (!planned && status.outdated() > 0) {
            planned = true;
            changes.accept(listener -> listener.restartsPlanned(subject, status.outdated()));
        }
    }

    void leaderChanged() {
        leaderChanges++;
    }

    void restarted() {
        restarts++;
    }

    /** Called when a new spec replaces the one that is being rolled out. */
    void retarget() {
        planned = false;
    }

    RolloutSummary summary(Instant now) {
        return new RolloutSummary(Duration.between(began, now), restarts, leaderChanges);
    }
}
