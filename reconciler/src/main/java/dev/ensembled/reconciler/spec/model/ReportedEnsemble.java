package dev.ensembled.reconciler.spec.model;

/**
 * The part of an ensemble that is needed to report its state to users. The daemon also has the full spec, in a {@link
 * StoredEnsemble}. The CLI omits the spec, because it must also show stored resources whose spec is invalid.
 */
public interface ReportedEnsemble {
    EnsembleId id();

    /** The generation of the stored spec. The status may describe an earlier generation. */
    long generation();

    /** Whether the spec itself pauses the rollout, in which case no request can resume it. */
    boolean pausedBySpec();

    Requests requests();

    EnsembleStatus status();
}
