package dev.ensembled.reconciler.state;

import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Owns what a process keeps in memory for each ensemble. Every part gets its maps here, so that one call forgets an ensemble in all of
 * them: nothing leaks, and an ensemble that is created again under the same name inherits nothing. Thread-safe.
 */
public final class InMemoryState {
    private final List<Consumer<EnsembleId>> maps = new CopyOnWriteArrayList<>();

    /** Returns a new, empty map. */
    public <V> PerEnsemble<V> perEnsemble() {
        return perEnsemble(id -> {});
    }

    /**
     * Returns a new, empty map whose values stand for work in progress.
     *
     * @param forgotten ends that work; called for an ensemble that had a value when it was forgotten
     */
    public <V> PerEnsemble<V> perEnsemble(Consumer<EnsembleId> forgotten) {
        PerEnsemble<V> map = new PerEnsemble<>();
        maps.add(id -> {
            if (map.remove(id) != null) {
                forgotten.accept(id);
            }
        });
        return map;
    }

    /** Removes an ensemble from all maps. */
    public void forget(EnsembleId id) {
        maps.forEach(map -> map.accept(id));
    }
}
