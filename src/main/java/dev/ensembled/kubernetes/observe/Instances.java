package dev.ensembled.kubernetes.observe;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ensembled.kubernetes.client.RecentWrites;
import dev.ensembled.reconciler.desired.Aspects;
import dev.ensembled.reconciler.desired.CanonicalJson;
import dev.ensembled.reconciler.desired.Drift.Difference;
import dev.ensembled.reconciler.desired.FieldOwner;
import dev.ensembled.reconciler.desired.ServerMemory;
import dev.ensembled.reconciler.desired.StartPermitText;
import dev.ensembled.reconciler.desired.StatefulSetPods;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Topology;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Converts pods to server instances. */
final class Instances {

    /** The only field that determines a pod's server and can be changed while the pod runs. */
    private static final Difference IMAGE = serverField("image");

    /** A container's name is immutable, so the manager that owns this field is the one that created the pod. */
    private static final Difference NAME = serverField("name");

    private Instances() {}

    static Instance of(Pod pod, PodPhase phase) {
        Instant created = Instant.parse(pod.getMetadata().getCreationTimestamp());
        Optional<PodCondition> ready = PodPhase.readiness(pod);
        Map<String, String> aspects = new TreeMap<>(Aspects.of(pod.getMetadata().getAnnotations()));
        Optional<String> edited = editedImage(pod, aspects);
        edited.ifPresent(digest -> aspects.put("image", digest));
        String revision =
                Objects.requireNonNullElse(pod.getMetadata().getLabels().get(StatefulSetPods.REVISION_LABEL), "");
        return Instance.builder(pod.getMetadata().getName(), pod.getMetadata().getUid(), created)
                .version(pod.getMetadata().getResourceVersion())
                .revision(edited.isPresent() ? revision + "+edited" : revision, aspects)
                .image(server(pod).map(Container::getImage))
                .heapOf(jvmFlags(pod))
                .phase(phase.phase())
                .problem(phase.problem())
                .reason(phase.reason())
                .message(phase.message())
                .ready(
                        ready.filter(condition -> condition.getStatus().equals("True"))
                                .isPresent(),
                        // This timestamp comes from the node's clock, which may be behind the API server's.
                        ready.map(PodCondition::getLastTransitionTime)
                                .map(Instant::parse)
                                .filter(changed -> changed.isAfter(created))
                                .orElse(created))
                .location(Optional.ofNullable(pod.getSpec().getNodeName()))
                // Kubernetes 1.35 and later copies this label from the node, which the daemon may lack permission to
                // read.
                .zone(Optional.ofNullable(pod.getMetadata().getLabels().get(Topology.ZONE)))
                .disk(PodPhase.disk(pod))
                .starting(PodPhase.isStarting(pod))
                .permit(StartPermitText.of(
                        pod.getMetadata().getUid(), pod.getMetadata().getAnnotations()))
                .carriesPermit(StartPermitText.isIn(pod.getMetadata().getAnnotations()))
                .build();
    }

    /** In a previous owner's pods, the server container may have a different name. */
    private static Optional<Container> server(Pod pod) {
        List<Container> containers = pod.getSpec().getContainers();
        return containers.stream()
                .filter(container -> container.getName().equals(PodPhase.SERVER))
                .findFirst()
                .or(() -> containers.stream().findFirst());
    }

    private static String jvmFlags(Pod pod) {
        return server(pod).stream()
                .flatMap(container -> container.getEnv().stream())
                .filter(variable -> variable.getName().equals(ServerMemory.FLAGS) && variable.getValue() != null)
                .map(EnvVar::getValue)
                .findFirst()
                .orElse("");
    }

    /**
     * Returns the digest of the image if it was changed after the pod was created. An image that admission rewrote at
     * creation does not count, and neither does an image without a recorded manager: a pod that was replaced needlessly
     * would be replaced again and again.
     */
    private static Optional<String> editedImage(Pod pod, Map<String, String> aspects) {
        Optional<String> digest = pod.getSpec().getContainers().stream()
                .filter(container -> container.getName().equals(PodPhase.SERVER))
                .map(Container::getImage)
                .map(CanonicalJson::digest)
                .findFirst();
        if (digest.isEmpty() || digest.get().equals(aspects.get("image"))) {
            return Optional.empty();
        }
        JsonNode live = CanonicalJson.tree(pod);
        boolean edited = FieldOwner.of(IMAGE, live, RecentWrites.FIELD_MANAGER).isPresent()
                && !FieldOwner.isOwnedByCreator(IMAGE, NAME, live);
        return edited ? digest : Optional.empty();
    }

    private static Difference serverField(String field) {
        return new Difference(
                "spec.containers[" + PodPhase.SERVER + "]." + field,
                List.of(
                        new Difference.Step("spec", Optional.empty()),
                        new Difference.Step("containers", Optional.of(PodPhase.SERVER)),
                        new Difference.Step(field, Optional.empty())));
    }
}
