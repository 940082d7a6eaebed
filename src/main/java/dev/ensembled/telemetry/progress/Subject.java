package dev.ensembled.telemetry.progress;

import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.util.Optional;

/**
 * The ensemble and the commit that a change refers to.
 *
 * @param commit the commit of the accepted spec; empty if the spec is not from a Git source
 */
public record Subject(EnsembleId ensemble, Optional<String> commit) {}
