package dev.ensembled.kubernetes.act;

import dev.ensembled.kubernetes.client.ApiFailure;
import dev.ensembled.kubernetes.client.FreshObjects;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.StatefulSetPods;
import dev.ensembled.reconciler.rollout.Gate;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;

/**
 * The pod that would take the place of a server's present one. A quota, a limit range, the Pod Security Standard or a webhook may refuse it,
 * though they accepted the present one when it was created; then the server would be gone, and no revert would bring it back.
 */
record NextPod(KubernetesClient client) {
    private static final String NO_RIGHT = "cannot create resource \"pods\"";
    private static final String NO_DRY_RUN = "does not support dry run";

    /**
     * Asks the API server whether it would accept the next pod, by a dry run of its creation. It has the name of the present one, so an
     * accepted pod is answered with a conflict: admission comes before the check of the name.
     */
    Outcome tryCreation(ObjectNames names, Pod present) {
        return tryCreation(names, new FreshObjects(client).statefulSet(names), present, false);
    }

    /** Asks the same for a pod template that is about to be released: with one that admission refuses, no pod that is lost would come back. */
    Outcome tryRelease(ObjectNames names, StatefulSet wanted) {
        return tryFirstPod(names, wanted, false);
    }

    /** Asks the same for a StatefulSet whose pods the daemon will create itself, so a missing permission is a rejection too. */
    Outcome tryOwnCreation(ObjectNames names, StatefulSet wanted) {
        return tryFirstPod(names, wanted, true);
    }

    private Outcome tryFirstPod(ObjectNames names, StatefulSet wanted, boolean byDaemon) {
        FreshObjects fresh = new FreshObjects(client);
        Optional<StatefulSet> set = fresh.statefulSet(names)
                .map(live ->
                        new StatefulSetBuilder(live).withSpec(wanted.getSpec()).build());
        // The pods of a list are reduced, and a quota is judged by the resources of the present one.
        return fresh.pods(names).stream()
                .filter(pod -> !pod.isMarkedForDeletion())
                .findFirst()
                .map(pod -> client.pods()
                        .inNamespace(names.id().namespace())
                        .withName(pod.getMetadata().getName())
                        .get())
                .map(present -> tryCreation(names, set, present, byDaemon))
                .orElseGet(Outcome.Applied::new);
    }

    private Outcome tryCreation(ObjectNames names, Optional<StatefulSet> set, Pod present, boolean byDaemon) {
        try {
            set.ifPresent(found -> client.raw(
                    "/api/v1/namespaces/" + names.id().namespace() + "/pods?dryRun=All",
                    "POST",
                    new StatefulSetPods(found).pod(present.getMetadata().getName())));
            return new Outcome.Applied();
        } catch (KubernetesClientException e) {
            ApiFailure failure = new ApiFailure(e);
            if (byDaemon && failure.message().contains(NO_RIGHT)) {
                return new Outcome.Blocked(
                        Gate.REFUSED_BY_API,
                        "while the log volume is added, ensembled has to create the pods itself: "
                                + failure.explained());
            }
            return isRefused(failure, present)
                    ? new Outcome.Blocked(
                            Gate.REFUSED_BY_API,
                            "pod " + present.getMetadata().getName()
                                    + " keeps running, because its next one would be rejected: " + failure.message())
                    : new Outcome.Applied();
        }
    }

    /**
     * Whether the next pod would be refused. Nothing is known, and the restart goes on, if the daemon may not ask, as with a Role of an
     * earlier version, or if a webhook does not support dry runs.
     */
    static boolean isRefused(ApiFailure failure, Pod present) {
        String message = failure.message();
        boolean unknown = message.contains(NO_RIGHT) || message.contains(NO_DRY_RUN);
        boolean hasRoom = QuotaRefusal.of(message)
                .filter(refusal -> refusal.endsWithout(present.getSpec()))
                .isPresent();
        return (failure.refused() || failure.refusedByAdmission().isPresent()) && !unknown && !hasRoom;
    }
}
