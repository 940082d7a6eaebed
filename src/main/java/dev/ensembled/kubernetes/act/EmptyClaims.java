package dev.ensembled.kubernetes.act;

import dev.ensembled.kubernetes.client.FreshObjects;
import dev.ensembled.kubernetes.client.Precondition;
import dev.ensembled.kubernetes.client.RecentWrites;
import dev.ensembled.kubernetes.observe.Volumes;
import dev.ensembled.reconciler.desired.ObjectNames;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The claims of an ensemble for which no volume was made, for instance because their storage class does not exist. A claim cannot be
 * changed, so another one has to take its place.
 *
 * <p>They are given the StatefulSet as their owner when that is gone, so that Kubernetes deletes them as it deletes everything that a
 * StatefulSet owned. The daemon itself has no right to delete claims: it would apply to those with data, too.
 */
record EmptyClaims(KubernetesClient client, StatefulSet owner, List<PersistentVolumeClaim> claims) {

    static EmptyClaims of(KubernetesClient client, ObjectNames names, StatefulSet owner) {
        return new EmptyClaims(
                client,
                owner,
                new FreshObjects(client)
                        .claims(names).stream()
                                .filter(Volumes::isEmpty)
                                .filter(claim -> isFromTemplateOf(owner, claim))
                                .filter(claim -> claim.getMetadata().getDeletionTimestamp() == null)
                                .toList());
    }

    /** The PVCs for a new claim template are created before the StatefulSet that has it. */
    private static boolean isFromTemplateOf(StatefulSet set, PersistentVolumeClaim claim) {
        return set.getSpec().getVolumeClaimTemplates().stream().anyMatch(template -> claim.getMetadata()
                .getName()
                .startsWith(template.getMetadata().getName() + "-"
                        + set.getMetadata().getName() + "-"));
    }

    /** Asks the API server whether it would permit the release, before anything has changed. */
    void tryRelease() {
        patch(List.of("All"));
    }

    /** Lets Kubernetes delete the claims, unless one has changed, and may have a volume now. */
    void release() {
        patch(List.of());
    }

    private void patch(List<String> dryRun) {
        PatchContext context = new PatchContext.Builder()
                .withPatchType(PatchType.JSON_MERGE)
                .withFieldManager(RecentWrites.FIELD_MANAGER)
                .withDryRun(dryRun)
                .build();
        for (PersistentVolumeClaim claim : claims) {
            Map<String, Object> metadata = new TreeMap<>(Precondition.metadata(claim));
            metadata.put(
                    "ownerReferences",
                    List.of(Map.of(
                            "apiVersion", owner.getApiVersion(),
                            "kind", owner.getKind(),
                            "name", owner.getMetadata().getName(),
                            "uid", owner.getMetadata().getUid())));
            client.resource(claim)
                    .patch(context, client.getKubernetesSerialization().asJson(Map.of("metadata", metadata)));
        }
    }

    boolean areGone() {
        return claims.stream().allMatch(claim -> {
            PersistentVolumeClaim there = client.resource(claim).get();
            return there == null
                    || !there.getMetadata().getUid().equals(claim.getMetadata().getUid());
        });
    }
}
