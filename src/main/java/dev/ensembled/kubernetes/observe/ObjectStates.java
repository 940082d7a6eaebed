package dev.ensembled.kubernetes.observe;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ensembled.kubernetes.client.EnsembleObjects;
import dev.ensembled.kubernetes.client.ObjectVersions;
import dev.ensembled.kubernetes.client.RecentWrites;
import dev.ensembled.reconciler.desired.CanonicalJson;
import dev.ensembled.reconciler.desired.Drift;
import dev.ensembled.reconciler.desired.Drift.Difference;
import dev.ensembled.reconciler.desired.FieldOwner;
import dev.ensembled.reconciler.desired.Manifests;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.OptOut;
import dev.ensembled.reconciler.observed.ObjectState;
import dev.ensembled.reconciler.observed.ObjectState.State;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the desired objects with the existing ones, without side effects.
 *
 * <ol>
 *   <li>An object that does not exist is missing. If the ensemble has been bootstrapped, the object was deleted and
 *       counts as drifted. A ConfigMap's name changes with its content, so a ConfigMap counts as deleted only if the
 *       StatefulSet or a pod refers to it.
 *   <li>An object that was applied from different manifests is outdated.
 *   <li>A StatefulSet that is up to date except for its claim templates is lagging, and has to be recreated.
 *   <li>An object that was applied from these manifests but differs from them has drifted. If that keeps happening, it
 *       is in a drift conflict. A deleted object and a StatefulSet with too few replicas are never in conflict: they
 *       are always repaired.
 *   <li>Changes that admission makes to the pod template are ignored, because pods are created by the same rules and a
 *       repair would not help. Its changes to other objects are ignored too, unless the ensemble's safety depends on
 *       the field.
 *   <li>PVCs, and ConfigMaps that only older pods need, are not applied. They are outdated if they lack the resource's
 *       labels or the annotations that keep other tools from pruning them.
 *   <li>Once the StatefulSet is settled, a ConfigMap of ours that no pod or template needs is surplus. So is a
 *       NetworkPolicy that the spec no longer asks for.
 * </ol>
 *
 * @param lagging whether the StatefulSet's claim templates have to change
 * @param holding whether the manifests have the released pod template instead of the desired one
 */
public record ObjectStates(
        ObjectNames names,
        EnsembleObjects live,
        boolean formed,
        boolean lagging,
        boolean holding,
        DriftConflict conflict) {
    /** Creates a comparison for manifests with the desired pod template. */
    public ObjectStates(
            ObjectNames names, EnsembleObjects live, boolean formed, boolean lagging, DriftConflict conflict) {
        this(names, live, formed, lagging, false, conflict);
    }

    public List<ObjectState> of(Manifests desired) {
        List<ObjectState> states =
                new ArrayList<>(desired.objects().stream().map(this::state).toList());
        boolean settled = states.stream().allMatch(state -> state.state() == State.CURRENT)
                && live.statefulSet().filter(ObjectStates::observed).isPresent();
        if (settled) {
            surplus(desired).forEach(states::add);
        }
        unmarked(states).forEach(states::add);
        return states;
    }

    /** Whether the StatefulSet controller has observed the newest spec. */
    public static boolean observed(StatefulSet set) {
        return set.getStatus() != null
                && Objects.equals(
                        set.getStatus().getObservedGeneration(),
                        set.getMetadata().getGeneration());
    }

    private ObjectState state(HasMetadata manifest) {
        String kind = manifest.getKind();
        String name = manifest.getMetadata().getName();
        Optional<HasMetadata> found = live.find(kind, name);
        if (found.isEmpty()) {
            return new ObjectState(kind, name, absent(manifest), List.of(), "");
        }
        return state(manifest, found.get()).in(ObjectVersions.of(found.get()));
    }

    private ObjectState state(HasMetadata manifest, HasMetadata found) {
        String kind = manifest.getKind();
        String name = manifest.getMetadata().getName();
        boolean isHeld = holding && found instanceof StatefulSet;
        JsonNode actual = CanonicalJson.tree(found);
        List<Difference> differences = Drift.between(CanonicalJson.tree(manifest), actual).stream()
                .filter(difference -> !isByAdmission(kind, difference, actual))
                .filter(difference -> !isHeld || !difference.path().endsWith(Manifests.APPLIED))
                .toList();
        List<String> paths = differences.stream().map(Difference::path).toList();
        // A template that was read back has a different digest than when it was applied, so only its fields can be
        // compared.
        boolean sameManifest = isAppliedFrom(manifest, found)
                || (isHeld && differences.stream().allMatch(difference -> isHeldField(difference, actual)));
        if (!sameManifest) {
            return new ObjectState(kind, name, State.OUTDATED, paths, "");
        }
        if (differences.isEmpty()) {
            return lagging && found instanceof StatefulSet
                    ? new ObjectState(kind, name, State.LAGGING, List.of("spec.volumeClaimTemplates"), "")
                    : new ObjectState(kind, name, State.CURRENT, List.of(), "");
        }
        String changedBy = differences.stream()
                .flatMap(difference -> FieldOwner.of(difference, actual, RecentWrites.FIELD_MANAGER).stream())
                .findFirst()
                .orElse("");
        return new ObjectState(kind, name, drifted(kind, name, paths), paths, changedBy);
    }

    /** A replica count that ensembled itself set is outdated, not drifted. */
    private static boolean isHeldField(Difference difference, JsonNode actual) {
        return difference.path().startsWith("spec.template.")
                || (difference.path().equals("spec.replicas")
                        && FieldOwner.of(difference, actual, RecentWrites.FIELD_MANAGER)
                                .isPresent());
    }

    private State absent(HasMetadata manifest) {
        String name = manifest.getMetadata().getName();
        boolean existed = formed && (!(manifest instanceof ConfigMap) || needed().contains(name));
        return existed ? State.DRIFTED : State.MISSING;
    }

    /**
     * Too few replicas are never a conflict, because the ensemble may be down until they are repaired. The count
     * differs only if it is too small.
     */
    private State drifted(String kind, String name, List<String> paths) {
        boolean lacksServers = kind.equals("StatefulSet") && paths.contains("spec.replicas");
        return !lacksServers && conflict.isInConflict(RecentWrites.key(names, kind, name))
                ? State.DRIFT_CONFLICT
                : State.DRIFTED;
    }

    private static boolean isByAdmission(String kind, Difference difference, JsonNode actual) {
        boolean harmless =
                switch (kind) {
                    case "StatefulSet" -> difference.path().startsWith("spec.template.");
                    case "PodDisruptionBudget" -> !difference.path().equals("spec.maxUnavailable");
                    case "ConfigMap" -> false;
                    default -> true;
                };
        return harmless && FieldOwner.isOnly(RecentWrites.FIELD_MANAGER, difference, actual);
    }

    /** Returns the objects that are kept in addition to the manifests but lack their labels or opt-out annotations. */
    private List<ObjectState> unmarked(List<ObjectState> states) {
        Set<String> known = states.stream().map(ObjectState::label).collect(Collectors.toSet());
        return live.kept(names)
                .filter(object -> !OptOut.isDeclaredIn(object.getMetadata().getAnnotations()) || lacksLabels(object))
                .map(this::unmarked)
                .filter(state -> !known.contains(state.label()))
                .toList();
    }

    private boolean lacksLabels(HasMetadata object) {
        Map<String, String> labels =
                Objects.requireNonNullElse(object.getMetadata().getLabels(), Map.of());
        return !labels.entrySet().containsAll(names.inherited().entrySet());
    }

    private ObjectState unmarked(HasMetadata object) {
        State state = conflict.isInConflict(RecentWrites.key(names, object)) ? State.DRIFT_CONFLICT : State.OUTDATED;
        String name = object.getMetadata().getName();
        return new ObjectState(
                        object.getKind(),
                        name,
                        state,
                        List.of(lacksLabels(object) ? "metadata.labels" : "metadata.annotations"),
                        "")
                .in(ObjectVersions.of(object));
    }

    private List<ObjectState> surplus(Manifests desired) {
        Set<String> needed = needed();
        desired.objects().forEach(object -> needed.add(object.getMetadata().getName()));
        Stream<ConfigMap> configMaps = live.configMaps().stream()
                .filter(map -> map.getMetadata().getName().startsWith(names.configMapPrefix()));
        Stream<NetworkPolicy> policies = live.policies().stream().filter(names::isNamed);
        return Stream.<HasMetadata>concat(configMaps, policies)
                .filter(object -> !needed.contains(object.getMetadata().getName()))
                .map(object -> new ObjectState(
                                object.getKind(), object.getMetadata().getName(), State.SURPLUS, List.of(), "")
                        .in(ObjectVersions.of(object)))
                .toList();
    }

    private Set<String> needed() {
        Set<String> needed = new HashSet<>();
        live.statefulSet()
                .ifPresent(set -> addConfigMaps(set.getSpec().getTemplate().getSpec(), needed));
        live.pods().forEach(pod -> addConfigMaps(pod.getSpec(), needed));
        return needed;
    }

    private static void addConfigMaps(PodSpec pod, Set<String> names) {
        for (Volume volume : pod.getVolumes()) {
            if (volume.getConfigMap() != null) {
                names.add(volume.getConfigMap().getName());
            }
        }
    }

    /** Whether an object was last applied from this manifest. */
    public static boolean isAppliedFrom(HasMetadata manifest, HasMetadata found) {
        return Objects.equals(appliedDigest(manifest), appliedDigest(found));
    }

    private static String appliedDigest(HasMetadata object) {
        Map<String, String> annotations = object.getMetadata().getAnnotations();
        return annotations == null ? null : annotations.get(Manifests.APPLIED);
    }
}
