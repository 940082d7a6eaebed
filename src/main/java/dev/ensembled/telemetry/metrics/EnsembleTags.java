package dev.ensembled.telemetry.metrics;

import dev.ensembled.reconciler.spec.model.EnsembleId;
import io.micrometer.core.instrument.Tags;

/**
 * The labels of an ensemble. The label {@code namespace} is avoided, because scrape configurations usually set it to
 * the daemon's namespace.
 */
final class EnsembleTags {
    private EnsembleTags() {}

    static Tags of(EnsembleId id) {
        return Tags.of("ensemble_namespace", id.namespace(), "ensemble", id.name());
    }
}
