package dev.ensembled.kubernetes.store;

import dev.ensembled.kubernetes.store.ResourceReader.Reading;
import dev.ensembled.kubernetes.store.ResourceReader.Spec;
import dev.ensembled.kubernetes.store.ResourceReader.Valid;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.state.InMemoryState;
import dev.ensembled.reconciler.state.PerEnsemble;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Optional;

/**
 * Keeps what {@link ResourceReader} read from the latest version of each resource. Each cycle, each resync and each change of a status
 * needs it, and to parse a spec costs more than the rest of a cycle in which nothing happens. Thread-safe.
 */
final class LatestReadings {
    private final ResourceReader reader;
    private final PerEnsemble<Latest> latest;

    LatestReadings(ResourceReader reader, InMemoryState state) {
        this.reader = reader;
        this.latest = state.perEnsemble();
    }

    private record Latest(String uid, Long generation, String version, Spec spec, Reading reading) {
        boolean hasSpecOf(ObjectMeta resource) {
            return uid.equals(resource.getUid()) && generation.equals(resource.getGeneration());
        }

        boolean isOf(ObjectMeta resource) {
            return hasSpecOf(resource) && version.equals(resource.getResourceVersion());
        }
    }

    /** Returns what a stored resource means. */
    Reading read(GenericKubernetesResource resource) {
        return latest(resource).reading();
    }

    /** Returns the ensemble of a stored resource; empty if the resource breaks our rules. */
    Optional<StoredEnsemble> valid(GenericKubernetesResource resource) {
        return read(resource) instanceof Valid valid ? Optional.of(valid.accepted()) : Optional.empty();
    }

    /** Returns the ensemble of a stored resource that breaks no other rule than the policy of the installation. */
    Optional<StoredEnsemble> disallowed(GenericKubernetesResource resource) {
        return read(resource) instanceof ResourceReader.Invalid invalid ? invalid.disallowed() : Optional.empty();
    }

    /** Returns a digest of what the spec of a stored resource means; an empty text if it breaks our rules. */
    String digest(GenericKubernetesResource resource) {
        Spec spec = latest(resource).spec();
        return spec.violations().isEmpty() ? spec.digest() : "";
    }

    /** Returns the status of a stored resource, valid or not; empty if it cannot be read. */
    EnsembleStatus status(GenericKubernetesResource resource) {
        try {
            return reader.status(resource);
        } catch (RuntimeException e) {
            return EnsembleStatus.empty();
        }
    }

    private Latest latest(GenericKubernetesResource resource) {
        ObjectMeta metadata = resource.getMetadata();
        return latest.compute(ResourceReader.id(resource), (id, known) -> {
            if (known != null && known.isOf(metadata)) {
                return known;
            }
            Spec spec = known != null && known.hasSpecOf(metadata) ? known.spec() : reader.spec(resource);
            return new Latest(
                    metadata.getUid(),
                    metadata.getGeneration(),
                    metadata.getResourceVersion(),
                    spec,
                    reader.read(resource, spec));
        });
    }
}
