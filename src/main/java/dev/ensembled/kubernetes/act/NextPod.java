package dev.ensembled.kubernetes.act;

import dev.ensembled.kubernetes.client.ApiFailure;
import dev.ensembled.kubernetes.client.FreshObjects;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.StatefulSetPods;
import dev.ensembled.reconciler.rollout.decision.Gate;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;

/**
 * Checks that the pod that would replace a server's current pod would be admitted. A quota, a limit range, the Pod
 * Security Standard or a webhook may reject it, even though the current pod was accepted. The server would then be
 * gone, and no revert would bring it back.
 */
record NextPod(KubernetesClient client) {
    private static final String NO_PERMISSION = "cannot create resource \"pods\"";
    private static final String NO_DRY_RUN = "does not support dry run";

    /**
     * Dry-runs the creation of the replacement pod. It has the same name as the current pod, so a conflict means that
     * it was accepted: admission runs before the name is checked.
     */
    Outcome tryCreation(ObjectNames names, Pod current) {
        return tryCreation(names, new FreshObjects(client).statefulSet(names), current, false);
    }

    /**
     * Dry-runs a pod from a template that is about to be released. If admission rejected the template, no lost pod
     * would come back.
     */
    Outcome tryRelease(ObjectNames names, StatefulSet wanted) {
        return tryFirstPod(names, wanted, false);
    }

    /** Dry-runs a pod that the daemon will create itself, so a missing RBAC permission also counts as a rejection. */
    Outcome tryOwnCreation(ObjectNames names, StatefulSet wanted) {
        return tryFirstPod(names, wanted, true);
    }

    private Outcome tryFirstPod(ObjectNames names, StatefulSet wanted, boolean byDaemon) {
        FreshObjects fresh = new FreshObjects(client);
        Optional<StatefulSet> set = fresh.statefulSet(names)
                .map(live ->
                        new StatefulSetBuilder(live).withSpec(wanted.getSpec()).build());
        // Listed pods are reduced, but the quota check needs the current pod's resources, so read it in full.
        return fresh.pods(names).stream()
                .filter(pod -> !pod.isMarkedForDeletion())
                .findFirst()
                .map(pod -> client.pods()
                        .inNamespace(names.id().namespace())
                        .withName(pod.getMetadata().getName())
                        .get())
                .map(current -> tryCreation(names, set, current, byDaemon))
                .orElseGet(Outcome.Applied::new);
    }

    private Outcome tryCreation(ObjectNames names, Optional<StatefulSet> set, Pod current, boolean byDaemon) {
        try {
            set.ifPresent(found -> client.raw(
                    "/api/v1/namespaces/" + names.id().namespace() + "/pods?dryRun=All",
                    "POST",
                    new StatefulSetPods(found).pod(current.getMetadata().getName())));
            return new Outcome.Applied();
        } catch (KubernetesClientException e) {
            ApiFailure failure = new ApiFailure(e);
            if (byDaemon && failure.message().contains(NO_PERMISSION)) {
                return new Outcome.Blocked(
                        Gate.REFUSED_BY_API,
                        "while the log volume is added, ensembled has to create the pods itself: "
                                + failure.explained());
            }
            return isRefused(failure, current)
                    ? new Outcome.Blocked(
                            Gate.REFUSED_BY_API,
                            "pod " + current.getMetadata().getName()
                                    + " keeps running, because its next one would be rejected: " + failure.message())
                    : new Outcome.Applied();
        }
    }

    /**
     * Whether the replacement pod would be rejected. The answer is unknown, and the restart proceeds, if the daemon
     * lacks the permission (as with a Role from an earlier version) or a webhook does not support dry runs.
     */
    static boolean isRefused(ApiFailure failure, Pod current) {
        String message = failure.message();
        boolean unknown = message.contains(NO_PERMISSION) || message.contains(NO_DRY_RUN);
        boolean hasRoom = QuotaRefusal.of(message)
                .filter(refusal -> refusal.fitsWithout(current.getSpec()))
                .isPresent();
        return (failure.refused() || failure.refusedByAdmission().isPresent()) && !unknown && !hasRoom;
    }
}
