package dev.ensembled.reconciler.state;

import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A map whose entry for an ensemble is removed when the ensemble is gone; made by {@link InMemoryState}. Work that may outlast the
 * ensemble changes its entry only if that is still present.
 */
public final class PerEnsemble<V> extends ConcurrentHashMap<EnsembleId, V> {
    PerEnsemble() {}
}
