package dev.ensembled.kubernetes.store;

import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.kubernetes.act.Claims;
import dev.ensembled.kubernetes.client.EnsembleObjects;
import dev.ensembled.kubernetes.client.FreshObjects;
import dev.ensembled.kubernetes.client.Precondition;
import dev.ensembled.reconciler.accept.SourceState;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.PlatformRejectionException;
import dev.ensembled.reconciler.desired.ObjectNames;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Removes an ensemble with {@code deletionPolicy: Delete} after its resource was deleted. The StatefulSet retains its
 * PVCs, so the volumes stay unless the spec also sets {@code storage.deletionPolicy: Delete}.
 */
public record Teardown(KubernetesClient client) {
    public static final String FINALIZER = "ensembled.dev/teardown";

    private static final Logger LOG = Logger.getLogger(Teardown.class);

    /**
     * Whether the ensemble has to be removed with its resource. If Git still defines the resource, the deletion is
     * assumed to be a mistake or an attempt to recreate it: the resource is restored from Git, and the servers keep
     * running. An orphaned ensemble is no longer defined in Git, so deleting its resource does remove it, as its status
     * warns.
     *
     * @param hasGitSource whether ensembled has a Git source
     */
    static boolean isRequired(GenericKubernetesResource resource, boolean hasGitSource) {
        Map<String, String> annotations =
                Objects.requireNonNullElse(resource.getMetadata().getAnnotations(), Map.of());
        boolean definedByGit = hasGitSource
                && SourceAnnotations.read(annotations)
                        .filter(source -> !SourceState.isReleased(source))
                        .isPresent();
        return Lifecycle.deletesEnsemble(resource) && !definedByGit;
    }

    /**
     * Deletes the ensemble's objects, and returns true once none is left. To protect a newer ensemble with the same
     * name, the objects are listed before {@code isStillRequired} is checked, and are deleted by UID.
     *
     * @param isStillRequired whether this exact resource still exists, is being deleted, and requires the teardown
     * @throws PlatformRejectionException if the API server rejects the deletion of the PVCs
     */
    boolean advance(ObjectNames names, GenericKubernetesResource resource, BooleanSupplier isStillRequired) {
        return deleteObjects(names, isStillRequired)
                && (!Lifecycle.deletesVolumes(resource) || deleteVolumes(names, isStillRequired));
    }

    private boolean deleteVolumes(ObjectNames names, BooleanSupplier isStillRequired) {
        Claims claims = new Claims(client);
        List<PersistentVolumeClaim> volumeClaims = claims.list(names, member -> true);
        if (volumeClaims.isEmpty()) {
            return true;
        }
        if (!isStillRequired.getAsBoolean()) {
            return false;
        }
        Outcome outcome = claims.delete(names, volumeClaims);
        if (!outcome.isApplied() && !outcome.isStale()) {
            throw new PlatformRejectionException(
                    "the ensemble was removed, but not its volumes: " + outcome.reason()
                            + ". Allow ensembled to delete them (k8s/components/delete-volumes), or set"
                            + " spec.storage.deletionPolicy to Orphan to keep them",
                    null);
        }
        return outcome.isApplied();
    }

    private boolean deleteObjects(ObjectNames names, BooleanSupplier isStillRequired) {
        EnsembleObjects liveObjects = new FreshObjects(client).read(names);
        List<HasMetadata> managedObjects = Stream.concat(
                        liveObjects
                                .all()
                                .filter(object -> !object.getKind().equals("Pod"))
                                .filter(names::isOurs),
                        listDataPods(names))
                .toList();
        List<HasMetadata> objectsToDelete = managedObjects.stream()
                .filter(object -> object.getMetadata().getDeletionTimestamp() == null)
                .toList();
        if (!objectsToDelete.isEmpty() && isStillRequired.getAsBoolean()) {
            objectsToDelete.forEach(object -> delete(names, object));
        }
        return managedObjects.isEmpty() && liveObjects.pods().isEmpty();
    }

    /** Data pods belong to no StatefulSet, so they have to be deleted explicitly. */
    private Stream<Pod> listDataPods(ObjectNames names) {
        return client
                .pods()
                .inNamespace(names.id().namespace())
                .withLabel(ObjectNames.DATA_LABEL, names.id().name())
                .list()
                .getItems()
                .stream();
    }

    /** The version is not a precondition, because the objects' status changes while pods terminate. */
    private void delete(ObjectNames names, HasMetadata object) {
        LogEntry.of("deleting")
                .with(LogKey.KIND, object.getKind())
                .with(LogKey.NAME, object.getMetadata().getName())
                .with(LogKey.ENSEMBLE, names.id())
                .info(LOG);
        Precondition.delete(client, object);
    }
}
