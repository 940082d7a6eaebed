package dev.ensembled.telemetry.progress;

import dev.ensembled.driver.Driver;
import dev.ensembled.driver.ReconcileResult;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Derives changes by comparing the results of consecutive cycles. An ensemble that is settled at startup, and stays
 * settled, produces no changes. Thread-safe.
 *
 * <p>Gates close in several classes and on two platforms. If each of them reported for itself, an omission would go
 * unnoticed. The trade-off is that only steps are seen between two cycles, and that a closed gate is reported again
 * after the daemon restarts.
 */
public final class ProgressTracker implements Driver.Listener {
    private final Map<EnsembleId, Progress> ensembles = new ConcurrentHashMap<>();
    private final BiConsumer<EnsembleId, Consumer<ProgressListener>> changes;

    /**
     * Creates an empty tracker.
     *
     * @param changes receives each change with its ensemble, and forwards it to the listeners
     */
    public ProgressTracker(BiConsumer<EnsembleId, Consumer<ProgressListener>> changes) {
        this.changes = changes;
    }

    @Override
    public void seen(EnsembleId id, ReconcileResult latest) {
        ensembles.computeIfAbsent(id, this::startTracking).update(latest);
    }

    private Progress startTracking(EnsembleId id) {
        changes.accept(id, listener -> listener.firstSeen(id));
        return new Progress(id, change -> changes.accept(id, change));
    }

    @Override
    public void gone(EnsembleId id) {
        if (ensembles.remove(id) != null) {
            changes.accept(id, listener -> listener.removed(id));
        }
    }
}
