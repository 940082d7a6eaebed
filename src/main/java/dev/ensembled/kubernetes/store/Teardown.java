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
 * Removes an ensemble whose spec says {@code deletionPolicy: Delete} after its resource was deleted. Volumes stay, because
 * the StatefulSet retains its claims, unless its spec says {@code storage.deletionPolicy: Delete} too.
 */
public record Teardown(KubernetesClient client) {
    public static final String FINALIZER = "ensembled.dev/teardown";

    private static final Logger LOG = Logger.getLogger(Teardown.class);

    /**
     * Whether the ensemble has to be removed with its resource. If a person deletes a resource that Git still defines, that
     * is a mistake, or a wish to have it created again: Git restores it, and the servers are not affected. An orphaned
     * ensemble is not defined by Git any more, and its status says that deleting the resource removes it.
     *
     * @param git whether ensembled has a Git source
     */
    static boolean wanted(GenericKubernetesResource resource, boolean git) {
        Map<String, String> annotations =
                Objects.requireNonNullElse(resource.getMetadata().getAnnotations(), Map.of());
        boolean definedByGit = git
                && SourceAnnotations.read(annotations)
                        .filter(source -> !SourceState.isReleased(source))
                        .isPresent();
        return Lifecycle.saysDelete(resource) && !definedByGit;
    }

    /**
     * Deletes all objects of ours that have to be removed; returns true once none of them is left. Objects are read before
     * the resource is checked, and deleted by their UID: those of another ensemble that gets the name later are not touched.
     *
     * @param isStillWanted whether exactly this resource still exists, is being deleted, and its ensemble has to be removed
     * @throws PlatformRejectionException if the API server refuses to delete the volumes
     */
    boolean proceed(ObjectNames names, GenericKubernetesResource resource, BooleanSupplier isStillWanted) {
        return objectsAreGone(names, isStillWanted)
                && (!Lifecycle.saysDeleteVolumes(resource) || volumesAreDeleted(names, isStillWanted));
    }

    private boolean volumesAreDeleted(ObjectNames names, BooleanSupplier isStillWanted) {
        Claims claims = new Claims(client);
        List<PersistentVolumeClaim> read = claims.of(names, member -> true);
        if (read.isEmpty()) {
            return true;
        }
        if (!isStillWanted.getAsBoolean()) {
            return false;
        }
        Outcome outcome = claims.delete(names, read);
        if (!outcome.isApplied() && !outcome.isStale()) {
            throw new PlatformRejectionException(
                    "the ensemble was removed, but not its volumes: " + outcome.reason()
                            + ". Allow ensembled to delete them (k8s/components/delete-volumes), or set"
                            + " spec.storage.deletionPolicy to Orphan to keep them",
                    null);
        }
        return outcome.isApplied();
    }

    private boolean objectsAreGone(ObjectNames names, BooleanSupplier isStillWanted) {
        EnsembleObjects live = new FreshObjects(client).read(names);
        List<HasMetadata> ours = Stream.concat(
                        live.all()
                                .filter(object -> !object.getKind().equals("Pod"))
                                .filter(names::isOurs),
                        dataPods(names))
                .toList();
        List<HasMetadata> remaining = ours.stream()
                .filter(object -> object.getMetadata().getDeletionTimestamp() == null)
                .toList();
        if (!remaining.isEmpty() && isStillWanted.getAsBoolean()) {
            remaining.forEach(object -> delete(names, object));
        }
        return ours.isEmpty() && live.pods().isEmpty();
    }

    /** Those that copy or replace data belong to no StatefulSet, whose deletion would end them. */
    private Stream<Pod> dataPods(ObjectNames names) {
        return client
                .pods()
                .inNamespace(names.id().namespace())
                .withLabel(ObjectNames.DATA_LABEL, names.id().name())
                .list()
                .getItems()
                .stream();
    }

    /** The status of objects changes while pods end, so their version is no precondition. */
    private void delete(ObjectNames names, HasMetadata object) {
        LogEntry.of("deleting")
                .with(LogKey.KIND, object.getKind())
                .with(LogKey.NAME, object.getMetadata().getName())
                .with(LogKey.ENSEMBLE, names.id())
                .info(LOG);
        Precondition.delete(client, object);
    }
}
