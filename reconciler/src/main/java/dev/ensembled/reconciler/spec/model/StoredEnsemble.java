package dev.ensembled.reconciler.spec.model;

import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import java.util.Map;
import java.util.Optional;

/**
 * An ensemble as the store has it: the accepted spec, and what is kept with it.
 *
 * @param generation grows with each change of the spec
 * @param source from which the spec was accepted; empty if it did not come from a Git source of ensembled, and then the ensemble is never
 *     held, orphaned or removed
 * @param edited whether somebody changed the stored spec after its source wrote it
 * @param requests what people ask for in addition to the spec
 * @param status as it was reported last
 * @param labels of the resource
 * @param violations why the policy of the installation does not allow the spec; empty if it does
 */
public record StoredEnsemble(
        EnsembleId id,
        EnsembleSpec spec,
        long generation,
        Optional<SourceStatus> source,
        boolean edited,
        Requests requests,
        EnsembleStatus status,
        Map<String, String> labels,
        Optional<String> violations)
        implements ReportedEnsemble {
    public StoredEnsemble {
        labels = Map.copyOf(labels);
    }

    /** An ensemble without labels. */
    public StoredEnsemble(
            EnsembleId id,
            EnsembleSpec spec,
            long generation,
            Optional<SourceStatus> source,
            boolean edited,
            Requests requests,
            EnsembleStatus status) {
        this(id, spec, generation, source, edited, requests, status, Map.of(), Optional.empty());
    }

    /** An ensemble whose spec has just been accepted for the first time. */
    public static StoredEnsemble first(EnsembleId id, EnsembleSpec spec, Optional<SourceStatus> source) {
        return new StoredEnsemble(id, spec, 1, source, false, Requests.NONE, EnsembleStatus.empty());
    }

    @Override
    public boolean pausedBySpec() {
        return spec.rollout().paused();
    }

    /** Returns the ensemble with another spec of the same generation. */
    public StoredEnsemble with(EnsembleSpec other) {
        return new StoredEnsemble(id, other, generation, source, edited, requests, status, labels, violations);
    }

    /** Returns the ensemble with these requests. */
    public StoredEnsemble with(Requests others) {
        return new StoredEnsemble(id, spec, generation, source, edited, others, status, labels, violations);
    }

    /** Returns the ensemble with a status that was reported later. */
    public StoredEnsemble with(EnsembleStatus later) {
        return new StoredEnsemble(id, spec, generation, source, edited, requests, later, labels, violations);
    }

    /** Returns the ensemble as if its stored spec had been edited, so that its source writes it again. */
    public StoredEnsemble asEdited() {
        return new StoredEnsemble(id, spec, generation, source, true, requests, status, labels, violations);
    }
}
