package dev.ensembled.kubernetes.act;

import dev.ensembled.kubernetes.client.ApiFailure;
import dev.ensembled.kubernetes.client.FreshObjects;
import dev.ensembled.kubernetes.client.RecentWrites;
import dev.ensembled.kubernetes.observe.IncompletePods;
import dev.ensembled.kubernetes.observe.ObjectShapes;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.StatefulSetPods;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.decision.MemberStep;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Creates pods and PVCs in place of the StatefulSet controller, for the ordinals that it does not reach. */
record PodCreation(KubernetesClient client, RecentWrites writes) {

    /**
     * Creates a member's pod or its missing PVCs. Reads the StatefulSet and the pod again, so that a stale cache cannot
     * lead to a pod that the controller would not create.
     */
    Outcome take(Desired desired, MemberStep.CreatePod step) {
        ObjectNames names = ObjectNames.of(desired);
        String name = names.pod(step.member());
        return ApiFailure.expecting("create pod " + name, () -> {
            Optional<StatefulSet> set = new FreshObjects(client).statefulSet(names);
            set.ifPresent(found -> writes.found(names, found));
            if (set.filter(found -> IncompletePods.createsPods(names, found))
                    .filter(found -> desired.replicasUpTo(step.member()) <= ObjectShapes.replicas(found))
                    .isEmpty()) {
                return new Outcome.Stale("StatefulSet/" + names.statefulSet() + " changed since it was observed");
            }
            StatefulSetPods pods = new StatefulSetPods(set.get());
            Pod existing = client.pods()
                    .inNamespace(names.id().namespace())
                    .withName(name)
                    .get();
            return existing == null ? create(names, pods, name) : complete(names, pods, existing, step.instance());
        });
    }

    private Outcome create(ObjectNames names, StatefulSetPods pods, String name) {
        for (PersistentVolumeClaim claim : pods.claims(name)) {
            PersistentVolumeClaim existing = client.resource(claim).get();
            if (existing == null) {
                create(names, claim);
            } else if (existing.isMarkedForDeletion()) {
                return blocked(
                        "create pod " + name + ": PVC " + claim.getMetadata().getName() + " is being deleted");
            }
        }
        create(names, pods.pod(name));
        return new Outcome.Applied();
    }

    private Outcome complete(ObjectNames names, StatefulSetPods pods, Pod existing, Optional<Instance> observed) {
        String name = existing.getMetadata().getName();
        if (!names.isOurs(existing)) {
            return blocked("create pod " + name + ": another pod has that name");
        }
        if (!observed.map(Instance::uid)
                .equals(Optional.of(existing.getMetadata().getUid()))) {
            writes.found(names, existing);
            return new Outcome.Stale("pod " + name + " was created since it was observed");
        }
        if (IncompletePods.hasEnded(existing)) {
            return new Disruptions(client, writes).delete(names, observed.orElseThrow());
        }
        return createMissing(names, pods.claims(name))
                ? new Outcome.Applied()
                : blocked("create the PVCs of pod " + name + ": they exist without the labels of the ensemble");
    }

    /**
     * Prepares for a StatefulSet with an additional claim template. Until the last old pod has been restarted, the
     * controller fails on that pod, and the daemon has to create the other pods. This method checks in advance that the
     * daemon may do so. It also creates the new PVCs now, while a rejection by a quota does not cost a server.
     */
    Outcome prepareForNewClaims(Desired desired, StatefulSet existing, StatefulSet next) {
        ObjectNames names = ObjectNames.of(desired);
        int replicas = ObjectShapes.replicas(existing);
        StatefulSetPods before = new StatefulSetPods(existing);
        StatefulSetPods after = new StatefulSetPods(next);
        List<PersistentVolumeClaim> added = IntStream.range(0, replicas)
                .mapToObj(ordinal -> names.pod(desired.firstId() + ordinal))
                .flatMap(pod -> after.claims(pod).stream().filter(claim -> !before.claimNames(pod)
                        .contains(claim.getMetadata().getName())))
                .toList();
        if (added.isEmpty() || replicas == 1) {
            return new Outcome.Applied();
        }
        Outcome admitted = new NextPod(client).tryOwnCreation(names, next);
        if (!admitted.isApplied()) {
            return admitted;
        }
        Outcome created = ApiFailure.expecting("create the PVCs for the transaction log", () -> {
            createMissing(names, added);
            return new Outcome.Applied();
        });
        return created.rejection()
                .map(rejected -> blocked(rejected.reason()
                        + ". If you revert or change spec.storage.log, then delete the PVCs " + names.logClaim() + "-"
                        + names.statefulSet() + "-N that were created: no server uses them"))
                .orElse(created);
    }

    /** Creates the PVCs that are missing, and returns whether there were any. */
    private boolean createMissing(ObjectNames names, List<PersistentVolumeClaim> claims) {
        List<PersistentVolumeClaim> missing = claims.stream()
                .filter(claim -> client.resource(claim).get() == null)
                .toList();
        missing.forEach(claim -> create(names, claim));
        return !missing.isEmpty();
    }

    private void create(ObjectNames names, HasMetadata object) {
        writes.wrote(names, client.resource(object).create());
    }

    private static Outcome blocked(String reason) {
        return new Outcome.Blocked(Gate.REFUSED_BY_API, reason);
    }
}
