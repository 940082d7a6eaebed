package dev.ensembled.reconciler.state;

import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A map from {@link InMemoryState} whose entry for an ensemble is removed together with the ensemble. Work that may
 * outlive the ensemble must update the entry only if it is still present.
 */
public final class PerEnsemble<V> extends ConcurrentHashMap<EnsembleId, V> {
    PerEnsemble() {}
}
