package dev.ensembled.kubernetes.observe;

import dev.ensembled.kubernetes.client.EnsembleObjects;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.StatefulSetPods;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the members for which the StatefulSet controller has work to do: the pod is missing, has terminated for good,
 * or lacks a PVC.
 */
public final class IncompletePods {

    private IncompletePods() {}

    /**
     * Returns the ids of those members. The first ordinal counts too, because after errors the controller backs off for
     * up to 1,000 s.
     */
    public static Set<Integer> of(Desired desired, EnsembleObjects live) {
        ObjectNames names = ObjectNames.of(desired);
        return live.statefulSet().filter(set -> createsPods(names, set)).stream()
                .flatMap(set -> IntStream.range(0, ObjectShapes.replicas(set))
                        .mapToObj(ordinal -> desired.firstId() + ordinal)
                        .filter(member -> isIncomplete(names.pod(member), set, live)))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether the StatefulSet is ours, and its status names the revision of its current template. */
    public static boolean createsPods(ObjectNames names, StatefulSet set) {
        return names.isOurs(set)
                && !set.isMarkedForDeletion()
                && ObjectStates.observed(set)
                && set.getStatus().getUpdateRevision() != null;
    }

    /** Whether the kubelet will never start this pod again, as after an eviction for node pressure or a graceful node shutdown. */
    public static boolean hasEnded(Pod pod) {
        return isIn(pod, "Failed") || isIn(pod, "Succeeded");
    }

    /** Returns a PVC of this pod that is being deleted. No pod can use it, and no new one can be created until it is gone. */
    static Optional<HasMetadata> terminatingClaim(String pod, StatefulSet set, EnsembleObjects live) {
        return new StatefulSetPods(set)
                .claimNames(pod).stream()
                        .flatMap(claim -> live.find("PersistentVolumeClaim", claim).stream())
                        .filter(HasMetadata::isMarkedForDeletion)
                        .findFirst();
    }

    private static boolean isIncomplete(String name, StatefulSet set, EnsembleObjects live) {
        return live.find("Pod", name)
                .map(Pod.class::cast)
                .map(pod -> !pod.isMarkedForDeletion() && (hasEnded(pod) || lacksClaim(pod, set, live)))
                .orElseGet(() -> terminatingClaim(name, set, live).isEmpty());
    }

    private static boolean lacksClaim(Pod pod, StatefulSet set, EnsembleObjects live) {
        if (!isIn(pod, "Pending")) {
            return false;
        }
        List<String> claims =
                new StatefulSetPods(set).claimNames(pod.getMetadata().getName());
        return claims.stream()
                .anyMatch(claim -> live.find("PersistentVolumeClaim", claim).isEmpty());
    }

    private static boolean isIn(Pod pod, String phase) {
        return pod.getStatus() != null && phase.equals(pod.getStatus().getPhase());
    }
}
