package dev.ensembled.kubernetes.act;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ensembled.kubernetes.client.ApiFailure;
import dev.ensembled.kubernetes.client.FreshObjects;
import dev.ensembled.kubernetes.client.MergePatch;
import dev.ensembled.kubernetes.client.Precondition;
import dev.ensembled.kubernetes.client.RecentWrites;
import dev.ensembled.kubernetes.observe.ObjectShapes;
import dev.ensembled.kubernetes.observe.Volumes;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.CanonicalJson;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.FieldOwner;
import dev.ensembled.reconciler.desired.Manifests;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.ReleasedTemplate;
import dev.ensembled.reconciler.desired.Shape;
import dev.ensembled.reconciler.desired.StartPermitText;
import dev.ensembled.reconciler.observed.Instance.StartPermit;
import dev.ensembled.reconciler.rollout.decision.EnsembleStep;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.decision.MemberStep;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The steps that change where members run and what they start with: start permits, scale-down, volume expansion, and
 * recreating the StatefulSet around its pods.
 */
public record StatefulSetOperations(KubernetesClient client, RecentWrites writes) {
    private static final Outcome SUCCESS = new Outcome.Applied();
    private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(8);
    private static final long POLL_MILLIS = 100;

    /** Gives a pod its start permit, if the pod is unchanged since the observation. */
    public Outcome permit(Desired desired, MemberStep.PermitStart step) {
        ObjectNames names = ObjectNames.of(desired);
        String text = StartPermitText.text(
                step.permit(),
                step.instance().uid(),
                step.member(),
                step.membership(),
                names::endpoint,
                desired.requests().restoredFrom());
        Map<String, Object> metadata = new TreeMap<>(Map.of(
                "uid", step.instance().uid(),
                "resourceVersion", step.instance().version(),
                "annotations", Map.of(StartPermitText.KEY, text)));
        return ApiFailure.expecting(step.describe(), () -> {
            if (step.permit() == StartPermit.RESTORE) {
                new Claims(client).label(names, step.member());
            }
            Pod patched = MergePatch.apply(
                    client,
                    client.pods()
                            .inNamespace(names.id().namespace())
                            .withName(step.instance().name()),
                    Map.of("metadata", metadata));
            if (patched == null) {
                return new Outcome.Stale("pod " + step.instance().name() + " no longer exists");
            }
            writes.wrote(names, patched);
            return SUCCESS;
        });
    }

    /**
     * Removes the replicas with the highest ordinals, if the StatefulSet is unchanged since the observation. Their PVCs
     * stay.
     */
    public Outcome scaleDown(ObjectNames names, Manifests fewer, EnsembleStep.ScaleDown scaleDown) {
        Optional<StatefulSet> live = set(names);
        String observedVersion = scaleDown.observed().version();
        if (live.filter(set -> version(set).equals(observedVersion)).isEmpty()) {
            return new Outcome.Stale("StatefulSet/" + names.statefulSet() + " changed since it was observed");
        }
        return ApiFailure.expecting(scaleDown.describe(), () -> apply(names, live, fewer.statefulSet()));
    }

    /** Writes the pod template of a previous revision, which Kubernetes keeps in a ControllerRevision. */
    public Outcome withdraw(ObjectNames names, Manifests wanted, EnsembleStep.Withdraw step) {
        return ApiFailure.expecting(step.describe(), () -> {
            Optional<StatefulSet> live = set(names);
            Optional<Outcome> stale = new ObservedObject(names, "StatefulSet/" + names.statefulSet(), step.observed())
                    .staleness(live, writes);
            if (stale.isPresent()) {
                return stale.get();
            }
            ControllerRevision revision = client.apps()
                    .controllerRevisions()
                    .inNamespace(names.id().namespace())
                    .withName(step.to().id())
                    .get();
            if (revision == null) {
                return new Outcome.Blocked(
                        Gate.REFUSED_BY_API,
                        step.describe() + ": its ControllerRevision does not exist any more. Push a revert");
            }
            ObjectNode template =
                    (ObjectNode) CanonicalJson.tree(revision.getData()).at("/spec/template");
            template.remove("$patch");
            ReleasedTemplate tested = ReleasedTemplate.of(template, live.orElseThrow(), List.of());
            return apply(
                    names, live, wanted.holding(names, tested, Optional.empty()).statefulSet());
        });
    }

    /** Whether the StatefulSet is unchanged since the scale-down was decided. */
    public boolean isAsObserved(ObjectNames names, EnsembleStep.ScaleDown scaleDown) {
        return set(names)
                .map(StatefulSetOperations::version)
                .filter(scaleDown.observed().version()::equals)
                .isPresent();
    }

    /**
     * Raises a PVC's requested size, but only if it still requests the observed size, because a volume cannot shrink.
     */
    public Outcome expand(ObjectNames names, EnsembleStep.Expand expand) {
        return ApiFailure.expecting(expand.describe(), () -> {
            Resource<PersistentVolumeClaim> claim = client.persistentVolumeClaims()
                    .inNamespace(names.id().namespace())
                    .withName(expand.volume().claim());
            PersistentVolumeClaim read = claim.get();
            if (read == null || Volumes.requestedBytes(read) != expand.volume().requestedBytes()) {
                return new Outcome.Stale(
                        "claim " + expand.volume().claim() + " changed since it was observed; expected "
                                + "a request of " + expand.volume().requestedBytes() + " bytes");
            }
            Map<String, Object> request =
                    Map.of("resources", Map.of("requests", Map.of("storage", "" + expand.bytes())));
            PersistentVolumeClaim patched =
                    MergePatch.apply(client, claim, Map.of("metadata", Precondition.metadata(read), "spec", request));
            if (patched == null) {
                return new Outcome.Stale("claim " + expand.volume().claim() + " no longer exists");
            }
            writes.wrote(names, patched);
            return SUCCESS;
        });
    }

    /**
     * Deletes the StatefulSet without its pods and applies it again; the new one adopts the pods by their labels.
     * Unbound PVCs are deleted too, so that they are recreated from the new templates. If the daemon is killed in
     * between, the next cycle finds the StatefulSet missing and applies it.
     */
    public Outcome rebuild(Desired desired, Shape shape, EnsembleStep.RecreateStatefulSet rebuild) {
        ObjectNames names = ObjectNames.of(desired);
        StatefulSet replacement =
                Manifests.of(desired, shape.withWantedVolumes(desired)).statefulSet();
        return ApiFailure.expecting(rebuild.describe(), () -> {
            Optional<StatefulSet> live = set(names);
            // The StatefulSet is absent if a daemon was killed after deleting it.
            Optional<Outcome> stale = live.flatMap(
                    set -> new ObservedObject(names, "StatefulSet/" + names.statefulSet(), rebuild.observed())
                            .staleness(live, writes));
            if (stale.isPresent()) {
                return stale.get();
            }
            if (live.isPresent()) {
                EmptyClaims empty = EmptyClaims.of(client, names, live.get());
                if (wouldStrandLog(desired, live.get(), replacement)) {
                    return new Outcome.Stale("a server has received its log volume since it was observed");
                }
                empty.tryRelease();
                Outcome prepared =
                        new PodCreation(client, writes).prepareForNewClaims(desired, live.get(), replacement);
                if (!prepared.isApplied()) {
                    return prepared;
                }
                orphan(names, live.get());
                if (!awaitDeletion(() -> !exists(names, live.get()))) {
                    return new Outcome.Stale("StatefulSet/" + names.statefulSet() + " is not deleted yet");
                }
                empty.release();
                if (!awaitDeletion(empty::areGone)) {
                    return new Outcome.Stale("PVCs without a volume are not deleted yet");
                }
            }
            writes.removed(names, "StatefulSet", names.statefulSet());
            Outcome created = apply(names, Optional.empty(), replacement);
            live.filter(names::isOurs).ifPresent(previous -> restoreForeignFields(names, previous));
            return created;
        });
    }

    /**
     * Copies what other field managers added to the previous StatefulSet's pod template, such as the annotation from
     * {@code kubectl rollout restart}. Without these fields, the template would be a new revision, and every server
     * would be restarted.
     */
    private void restoreForeignFields(ObjectNames names, StatefulSet previous) {
        FieldOwner.fieldsByManager(CanonicalJson.tree(previous)).forEach((manager, fields) -> {
            if (manager.equals(RecentWrites.FIELD_MANAGER)
                    || fields.at("/spec/template").isEmpty()) {
                return;
            }
            StatefulSet foreignFields = new StatefulSetBuilder()
                    .withNewMetadata()
                    .withNamespace(names.id().namespace())
                    .withName(names.statefulSet())
                    .endMetadata()
                    .withNewSpec()
                    .withTemplate(client.getKubernetesSerialization()
                            .convertValue(fields.at("/spec/template"), PodTemplateSpec.class))
                    .endSpec()
                    .build();
            // A conflict with our own fields means that the template has changed anyway.
            ApiFailure.expecting("restore the fields of " + manager, () -> {
                writes.wrote(
                        names,
                        client.resource(foreignFields).fieldManager(manager).serverSideApply());
                return SUCCESS;
            });
        });
    }

    /**
     * Whether a claim template would be dropped although a server may have moved its log to such a volume. Call this
     * after reading the unbound PVCs: a PVC that is bound later then fails the precondition of its release.
     */
    private boolean wouldStrandLog(Desired desired, StatefulSet current, StatefulSet next) {
        ObjectNames names = ObjectNames.of(desired);
        return names.isOurs(current)
                && ObjectShapes.hasLogTemplate(names, current)
                && !ObjectShapes.hasLogTemplate(names, next)
                && !ObjectShapes.lags(desired, current, new FreshObjects(client).read(names));
    }

    private void orphan(ObjectNames names, StatefulSet live) {
        client.raw(
                "/apis/apps/v1/namespaces/" + names.id().namespace() + "/statefulsets/" + names.statefulSet(),
                "DELETE",
                new DeleteOptionsBuilder()
                        .withApiVersion("v1")
                        .withKind("DeleteOptions")
                        .withPropagationPolicy("Orphan")
                        .withNewPreconditions()
                        .withUid(live.getMetadata().getUid())
                        .withResourceVersion(version(live))
                        .endPreconditions()
                        .build());
    }

    private boolean exists(ObjectNames names, StatefulSet deleted) {
        String uid = deleted.getMetadata().getUid();
        return set(names).filter(set -> set.getMetadata().getUid().equals(uid)).isPresent();
    }

    private static boolean awaitDeletion(BooleanSupplier gone) {
        long deadline = System.nanoTime() + DELETION_TIMEOUT.toNanos();
        while (!gone.getAsBoolean()) {
            if (System.nanoTime() > deadline || !pause()) {
                return false;
            }
        }
        return true;
    }

    private static boolean pause() {
        try {
            Thread.sleep(POLL_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Outcome apply(ObjectNames names, Optional<StatefulSet> read, HasMetadata wanted) {
        writes.wrote(
                names,
                client.resource(Precondition.on(read, wanted))
                        .fieldManager(RecentWrites.FIELD_MANAGER)
                        .forceConflicts()
                        .serverSideApply());
        return SUCCESS;
    }

    private Optional<StatefulSet> set(ObjectNames names) {
        return new FreshObjects(client).statefulSet(names);
    }

    public static String version(StatefulSet set) {
        return set.getMetadata().getResourceVersion();
    }
}
