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

/** The shapes that the objects of ensembles must have now: no step except a scale-down reduces the replicas, whatever client added them. */
public record CurrentShapes(FreshObjects fresh, Claims claims, ServerSecrets secrets) {
    /**
     * Returns the shape that follows from the objects as the API server has them now.
     *
     * @param places the number of replicas that is wanted
     */
    public Shape of(Desired desired, int places) {
        return of(desired, servers(ObjectNames.of(desired)), places);
    }

    /** Returns the shape that follows from the objects as they were read. */
    public Shape of(Desired desired, Workload servers, int places) {
        ObjectNames names = ObjectNames.of(desired);
        Shape shape =
                ObjectShapes.of(desired, servers, places, secrets.superUser().fingerprint(names));
        return secrets.fingerprinted(shape, desired, servers);
    }

    /** Returns the manifests with the released pod template; empty if that is the wanted one, or there is none. */
    public Optional<Manifests> holding(ObjectNames names, Manifests wanted, EnsembleObjects live) {
        // If these manifests were applied, another template is the work of another manager.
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

    /** Returns the manifests that leave the pod template as it is. */
    Manifests released(Desired desired, Shape shape) {
        ObjectNames names = ObjectNames.of(desired);
        Manifests wanted = Manifests.of(desired, shape);
        return holding(names, wanted, fresh.read(names)).orElse(wanted);
    }

    /** Returns what runs the servers now. */
    Workload servers(ObjectNames names) {
        return new Workload(fresh.statefulSet(names), () -> fresh.pods(names), () -> fresh.claims(names));
    }
}
