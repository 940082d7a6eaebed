package dev.ensembled.kubernetes.act;

import dev.ensembled.kubernetes.client.EnsembleObjects;
import dev.ensembled.kubernetes.client.FreshObjects;
import dev.ensembled.kubernetes.client.RecentWrites;
import dev.ensembled.kubernetes.observe.ObjectShapes;
import dev.ensembled.kubernetes.observe.ObjectStates;
import dev.ensembled.kubernetes.observe.Workload;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.Manifests;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.ReleasedTemplate;
import dev.ensembled.reconciler.desired.Shape;
import java.util.List;
import java.util.Optional;

/**
 * Computes the shape that an ensemble's objects must have now. Only a scale-down step reduces the replicas, no matter
 * which client added them.
 */
public record CurrentShapes(FreshObjects fresh, Claims claims, ServerSecrets secrets) {
    /**
     * Returns the shape, based on objects that are freshly read from the API server.
     *
     * @param replicas the desired number of replicas
     */
    public Shape of(Desired desired, int replicas) {
        return of(desired, servers(ObjectNames.of(desired)), replicas);
    }

    /** Returns the shape, based on objects that were already read. */
    public Shape of(Desired desired, Workload servers, int replicas) {
        ObjectNames names = ObjectNames.of(desired);
        Shape shape =
                ObjectShapes.of(desired, servers, replicas, secrets.superUser().fingerprint(names));
        return secrets.fingerprinted(shape, desired, servers);
    }

    /**
     * Returns the manifests with the released pod template; empty if there is none, or if it equals the desired one.
     */
    public Optional<Manifests> holding(ObjectNames names, Manifests wanted, EnsembleObjects live) {
        // If the StatefulSet was applied from these manifests, any difference in its template comes from a different
        // field manager.
        if (live.statefulSet()
                .filter(set -> !names.isOurs(set) || ObjectStates.isAppliedFrom(wanted.statefulSet(), set))
                .isPresent()) {
            return Optional.empty();
        }
        List<String> passwords = secrets.superUser().passwords(names);
        return ReleasedTemplate.find(
                        names, live.statefulSet(), live.configMaps(), RecentWrites.FIELD_MANAGER, passwords)
                .filter(released -> released.differsFrom(wanted.statefulSet()))
                .map(released ->
                        wanted.holding(names, released, passwords.stream().findFirst()));
    }

    /** Returns the manifests with the pod template left unchanged. */
    Manifests released(Desired desired, Shape shape) {
        ObjectNames names = ObjectNames.of(desired);
        Manifests wanted = Manifests.of(desired, shape);
        return holding(names, wanted, fresh.read(names)).orElse(wanted);
    }

    /** Reads the current workload from the API server. */
    Workload servers(ObjectNames names) {
        return new Workload(fresh.statefulSet(names), () -> fresh.pods(names), () -> fresh.claims(names));
    }
}
