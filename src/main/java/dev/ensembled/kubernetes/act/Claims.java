package dev.ensembled.kubernetes.act;

import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.kubernetes.client.ApiFailure;
import dev.ensembled.kubernetes.client.MergePatch;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.rollout.Gate;
import dev.ensembled.reconciler.spec.model.Requests;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Deletes the claims of servers: when the repository removes them, if the spec says {@code storage.deletionPolicy: Delete}, and when
 * they get other volumes. Kubernetes keeps a claim until its pod is gone, and the volume if its reclaim policy is Retain.
 */
public record Claims(KubernetesClient client) {
    private static final Logger LOG = Logger.getLogger(Claims.class);
    private static final String RETAIN = "Retain";

    /** Reads the claims of these members that are not being deleted. */
    public List<PersistentVolumeClaim> of(ObjectNames names, IntPredicate members) {
        return client
                .persistentVolumeClaims()
                .inNamespace(names.id().namespace())
                .withLabels(names.selector())
                .list()
                .getItems()
                .stream()
                .filter(claim -> names.claim(claim.getMetadata().getName())
                        .filter(place -> members.test(place.member()))
                        .isPresent())
                .filter(claim -> claim.getMetadata().getDeletionTimestamp() == null)
                .toList();
    }

    /** Whether a volume exists that the first members of this ensemble would use, with or without our labels: it may have data. */
    public boolean existBefore(ObjectNames names, Collection<Integer> members) {
        return members.stream()
                .map(member -> named(names, member))
                .flatMap(claims -> claims)
                .anyMatch(claim -> claim.get() != null);
    }

    /** Makes the restored claims of a member claims of this ensemble: the person who restored them need not label them. */
    void label(ObjectNames names, int member) {
        named(names, member)
                .filter(claim -> claim.get() != null)
                .forEach(claim ->
                        MergePatch.apply(client, claim, Map.of("metadata", Map.of("labels", names.selector()))));
    }

    private Stream<Resource<PersistentVolumeClaim>> named(ObjectNames names, int member) {
        return Stream.of(names.dataClaim(), names.logClaim()).map(template -> client.persistentVolumeClaims()
                .inNamespace(names.id().namespace())
                .withName(template + "-" + names.pod(member)));
    }

    /** Checks that the volumes of these claims, with the data of servers, are kept when the claims are deleted. */
    public Outcome checkRetained(ObjectNames names, List<String> claims) {
        return ApiFailure.expecting("read the reclaim policy of the volumes", () -> {
            List<String> lost = of(names, member -> true).stream()
                    .filter(claim -> claims.contains(claim.getMetadata().getName()))
                    .map(claim -> client.persistentVolumes()
                            .withName(claim.getSpec().getVolumeName())
                            .get())
                    .filter(Objects::nonNull)
                    .filter(volume -> !RETAIN.equals(volume.getSpec().getPersistentVolumeReclaimPolicy()))
                    .map(Claims::name)
                    .toList();
            return lost.isEmpty()
                    ? new Outcome.Applied()
                    : new Outcome.Blocked(
                            Gate.VOLUME_REPLACEMENT,
                            "the old volumes would be deleted with their PVCs, and the data on them. To keep them:"
                                    + " kubectl patch persistentvolume " + String.join(" ", lost)
                                    + " --field-manager=" + Requests.FIELD_MANAGER
                                    + " -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}'. If they need not be"
                                    + " kept, set spec.storage.deletionPolicy to Delete");
        });
    }

    private static String name(PersistentVolume volume) {
        return volume.getMetadata().getName();
    }

    /** Asks the API server whether it would delete these claims now. */
    public Outcome tryDelete(List<PersistentVolumeClaim> read) {
        return ApiFailure.expecting("delete the PVCs of a member whose volumes are replaced", () -> {
            read.forEach(claim -> client.resource(claim).dryRun().delete());
            return new Outcome.Applied();
        });
    }

    /** Deletes claims, unless they have changed since they were read. The daemon has this right only where it was granted. */
    public Outcome delete(ObjectNames names, List<PersistentVolumeClaim> read) {
        return ApiFailure.expecting("delete the PVCs of members", () -> {
            for (PersistentVolumeClaim claim : read) {
                LogEntry.of("deleting claim")
                        .with(LogKey.NAME, claim.getMetadata().getName())
                        .with(LogKey.ENSEMBLE, names.id())
                        .info(LOG);
                client.resource(claim).lockResourceVersion().delete();
            }
            return new Outcome.Applied();
        });
    }
}
