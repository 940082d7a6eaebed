package dev.ensembled.kubernetes.store;

import dev.ensembled.kubernetes.client.ApiFailure;
import dev.ensembled.reconciler.accept.SourceState;
import dev.ensembled.reconciler.cycle.SourceChanges;
import dev.ensembled.reconciler.cycle.SpecRejectedException;
import dev.ensembled.reconciler.cycle.WriteConflictException;
import dev.ensembled.reconciler.desired.CanonicalJson;
import dev.ensembled.reconciler.desired.Drift;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The changes that a Git source makes to resources. Each change reads the resource, checks that it is still the one
 * that the change was decided on, and writes with the read version as a precondition. Thread-safe.
 */
record ResourceChanges(
        Resources resources,
        Finalizers finalizers,
        ResourceReader reader,
        LatestReadings readings,
        ResourceForm form,
        Basis basis)
        implements SourceChanges {

    /** The state that a change was decided on, which may be outdated by the time the change is made. */
    interface Basis {
        /** The change does not depend on what is stored. */
        Basis ANY = (id, now) -> true;

        /**
         * Whether a change may still be made.
         *
         * @param now the stored ensemble; empty if it is absent, invalid or being deleted
         */
        boolean holds(EnsembleId id, Optional<StoredEnsemble> now);
    }

    @Override
    public void accept(ZooKeeperEnsemble resource, SourceStatus source) {
        String digest = reader.digest(resource.getSpec());
        change("accept", resource.id(), stored -> {
            GenericKubernetesResource desired = form.of(resource, source, digest);
            if (stored.filter(found -> isUpToDate(desired, digest, found)).isEmpty()) {
                GenericKubernetesResource applied = apply(stored, desired);
                // An apply keeps the fields that other clients have added, but the file in Git defines the whole spec.
                if (!digest.equals(readings.digest(applied))) {
                    resources.replaceSpec(
                            applied, desired.getAdditionalProperties().get("spec"));
                }
            }
        });
    }

    @Override
    public void mark(EnsembleId id, SourceStatus source) {
        Map<String, String> desired = SourceAnnotations.of(source);
        change("mark", id, stored -> stored.filter(
                        found -> !annotations(found).entrySet().containsAll(desired.entrySet()))
                .ifPresent(found -> {
                    // Deleting an orphaned resource tears its ensemble down, so the finalizer must not lag behind the
                    // status.
                    if (SourceState.isReleased(source) && Lifecycle.deletesEnsemble(found)) {
                        finalizers.add(found, Map.of("annotations", desired));
                    } else {
                        resources.patchMetadata(found, Map.of("annotations", desired));
                    }
                }));
    }

    @Override
    public void remove(EnsembleId id, SourceStatus source) {
        Map<String, String> desired = SourceAnnotations.of(source);
        change(
                "remove",
                id,
                stored -> stored.ifPresent(
                        // The finalizer keeps the resource until its objects are gone, even if the daemon exits in
                        // between.
                        found -> resources.delete(finalizers.add(found, Map.of("annotations", desired)))));
    }

    private void change(String action, EnsembleId id, Consumer<Optional<GenericKubernetesResource>> change) {
        ApiFailure.calling(action + " " + id, () -> {
            resources.change(id, stored -> {
                requireBasis(id, stored);
                change.accept(stored);
            });
            return id;
        });
    }

    private void requireBasis(EnsembleId id, Optional<GenericKubernetesResource> stored) {
        Optional<StoredEnsemble> now = stored.filter(KubernetesStore::remains).flatMap(readings::valid);
        if (!basis.holds(id, now)) {
            throw new WriteConflictException(
                    "the resource of " + id
                            + now.map(found -> " is at generation " + found.generation() + " of commit "
                                            + found.source()
                                                    .map(SourceStatus::commit)
                                                    .orElse("(none)"))
                                    .orElse(" is not stored")
                            + "; expected it as it was when the change was decided",
                    null);
        }
    }

    private GenericKubernetesResource apply(
            Optional<GenericKubernetesResource> stored, GenericKubernetesResource desired) {
        try {
            return resources.apply(stored, desired);
        } catch (KubernetesClientException e) {
            ApiFailure failure = new ApiFailure(e);
            if (failure.refusedContent()) {
                throw new SpecRejectedException(failure.message(), e);
            }
            throw e;
        }
    }

    private boolean isUpToDate(GenericKubernetesResource desired, String digest, GenericKubernetesResource stored) {
        return digest.equals(readings.digest(stored))
                && Drift.between(CanonicalJson.tree(desired.getMetadata()), CanonicalJson.tree(stored.getMetadata()))
                        .isEmpty();
    }

    private static Map<String, String> annotations(GenericKubernetesResource resource) {
        return Objects.requireNonNullElse(resource.getMetadata().getAnnotations(), Map.of());
    }
}
