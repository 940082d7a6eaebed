package dev.ensembled.kubernetes.observe;

import static java.util.stream.Collectors.joining;

import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.kubernetes.client.ThrottledLookup;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.observed.Instance.Phase;
import dev.ensembled.reconciler.observed.Instance.Problem;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Explains from Events why a pod does not start, when the pod itself shows no reason. A volume that fails to attach or
 * mount appears only in the pod's Events, and a rejection by a quota or an admission webhook only in the StatefulSet's.
 * Events are read on demand, because watching all of them is too expensive. Thread-safe.
 */
public final class PodEvents {
    private static final Logger LOG = Logger.getLogger(PodEvents.class);
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(15);

    /** After a burst, Kubernetes lets a controller report only one Event per object in this interval. */
    private static final Duration EVENT_RATE_LIMIT = Duration.ofMinutes(5);

    private static final Set<String> UNINFORMATIVE_REASONS =
            Set.of("", "Pending", "ContainerCreating", "PodInitializing");

    /** The Event reasons for a storage class that cannot provision the volume, and for a PVC without a class. */
    private static final Set<String> NO_VOLUME = Set.of("ProvisioningFailed", "FailedBinding");

    private final KubernetesClient client;
    private final Clock clock;
    private final ThrottledLookup<Event> newest;
    private final ThrottledLookup<String> released;

    public PodEvents(KubernetesClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
        this.newest = new ThrottledLookup<>(clock);
        this.released = new ThrottledLookup<>(clock);
    }

    /** Returns a pod's phase, with the reason taken from its newest Event if the pod shows none. */
    PodPhase explained(Pod pod, PodPhase phase) {
        Instant created = Instant.parse(pod.getMetadata().getCreationTimestamp());
        boolean unexplained = phase.phase() == Phase.PENDING
                && UNINFORMATIVE_REASONS.contains(phase.reason())
                && clock.instant().isAfter(created.plus(GRACE_PERIOD));
        return unexplained
                ? newest.ask(pod.getMetadata().getUid(), () -> newestRelevant(pod, listEvents(pod.getMetadata())))
                        .map(event -> new PodPhase(phase.phase(), event.getReason(), text(event.getMessage())))
                        .orElse(phase)
                : phase;
    }

    /**
     * Returns the phase of a pod whose container has terminated, with the mount failure of one of these volumes if that
     * prevents the restart. After a node reboot, the pod itself shows only how its last container terminated.
     */
    PodPhase explained(Pod pod, PodPhase phase, Set<String> volumes) {
        boolean isLate = PodPhase.readiness(pod)
                .map(PodCondition::getLastTransitionTime)
                .filter(unready ->
                        clock.instant().isAfter(Instant.parse(unready).plus(GRACE_PERIOD)))
                .isPresent();
        if (phase.phase() != Phase.CRASHED || phase.problem() == Problem.BACK_OFF || !isLate) {
            return phase;
        }
        return newest.ask(
                        pod.getMetadata().getUid() + "/mount",
                        () -> failedMount(volumes, listEvents(pod.getMetadata())))
                .filter(event -> PodPhase.lastStart(pod)
                        .filter(timestamp(event)::isAfter)
                        .isPresent())
                .map(event -> new PodPhase(phase.phase(), event.getReason(), event.getMessage()))
                .orElse(phase);
    }

    private static Optional<Event> failedMount(Set<String> volumes, List<Event> events) {
        return latest(events.stream()
                .filter(event -> PodPhase.isFailedMount(volumes, event.getReason(), text(event.getMessage())))
                .toList());
    }

    /**
     * Adds the reason why a PVC is unbound to a pod's phase, because the pod shows neither the PVC nor its storage
     * class.
     */
    PodPhase explained(PodPhase phase, PersistentVolumeClaim claim) {
        String storageClass = claim.getSpec().getStorageClassName();
        return newest.ask(claim.getMetadata().getUid(), () -> latest(listEvents(claim.getMetadata(), Map.of())))
                .filter(event -> NO_VOLUME.contains(event.getReason()))
                .map(event -> new PodPhase(
                        phase.phase(),
                        phase.reason(),
                        "claim " + claim.getMetadata().getName() + " has no volume, "
                                + (storageClass == null
                                        ? "and no storage class, since the cluster has no default: set"
                                                + " spec.storage.storageClassName"
                                        : "storage class " + storageClass)
                                + ": " + text(event.getMessage())))
                .orElse(phase);
    }

    /**
     * Returns the StatefulSet's warning that explains why a pod is missing.
     *
     * @param since when the pod was first missing
     */
    Optional<String> refusal(StatefulSet set, String pod, Instant since) {
        return clock.instant().isAfter(since.plus(GRACE_PERIOD))
                ? newest.ask(
                                set.getMetadata().getUid() + "/" + pod,
                                () -> creationFailure(pod, since, listEvents(set.getMetadata())))
                        .map(event -> event.getReason() + " (" + summary(event) + ")")
                : Optional.empty();
    }

    /**
     * Explains a pod that exists but counts as missing because its labels were changed. The StatefulSet has then
     * released the pod, and cannot create a new one with the same name.
     *
     * @param since when the pod was first missing
     */
    Optional<String> release(ObjectNames names, String pod, Instant since) {
        String namespace = names.id().namespace();
        return clock.instant().isAfter(since.plus(GRACE_PERIOD))
                ? released.ask(namespace + "/" + pod, () -> find(namespace, pod)
                        .flatMap(found -> withoutLabels(found, names.podSelector())))
                : Optional.empty();
    }

    private Optional<Pod> find(String namespace, String pod) {
        try {
            return Optional.ofNullable(
                    client.pods().inNamespace(namespace).withName(pod).get());
        } catch (KubernetesClientException e) {
            LogEntry.of("cannot read a pod")
                    .with(LogKey.OBJECT, namespace + "/" + pod)
                    .with(LogKey.REASON, e.getMessage())
                    .warn(LOG);
            return Optional.empty();
        }
    }

    /** Describes a pod that lacks some of these labels; empty if it has them all. */
    static Optional<String> withoutLabels(Pod pod, Map<String, String> expected) {
        Map<String, String> labels =
                Objects.requireNonNullElse(pod.getMetadata().getLabels(), Map.of());
        String lost = expected.entrySet().stream()
                .filter(label -> !label.getValue().equals(labels.get(label.getKey())))
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(joining(", "));
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "pod " + pod.getMetadata().getName() + " exists without the label " + lost
                                + ", so its StatefulSet does not count it and cannot create another one: restore the label, or delete the pod");
    }

    /**
     * Returns the newest failure to create this pod, or else a failure at a different ordinal that keeps the controller
     * from reaching it. Older creation failures are ignored, because those pods were eventually created.
     */
    static Optional<Event> creationFailure(String pod, Instant since, List<Event> events) {
        List<Event> rejections = events.stream()
                .filter(event -> "FailedCreate".equals(event.getReason()))
                .filter(event -> !timestamp(event).isBefore(since.truncatedTo(ChronoUnit.SECONDS)))
                .toList();
        return latest(rejections.stream()
                        .filter(event -> text(event.getMessage()).contains("Pod " + pod + " "))
                        .toList())
                .or(() -> latest(rejections))
                .or(() -> latest(events.stream()
                        .filter(event -> "FailedUpdate".equals(event.getReason()))
                        .filter(event -> timestamp(event).isAfter(since.minus(EVENT_RATE_LIMIT)))
                        .toList()));
    }

    /** Shortens the message of a rejected update, which ends with a diff of the whole pod. */
    static String summary(Event event) {
        String message = text(event.getMessage());
        return "FailedUpdate".equals(event.getReason())
                ? message.replaceFirst("(?s)( other than |\\n).*", "")
                : message;
    }

    /** Lists an object's warnings. If they cannot be read, the pod stays unexplained and the observation continues. */
    private List<Event> listEvents(ObjectMeta object) {
        return listEvents(object, Map.of("type", "Warning"));
    }

    private List<Event> listEvents(ObjectMeta object, Map<String, String> fields) {
        try {
            return client.v1()
                    .events()
                    .inNamespace(object.getNamespace())
                    .withField("involvedObject.uid", object.getUid())
                    .withFields(fields)
                    .list()
                    .getItems();
        } catch (KubernetesClientException e) {
            LogEntry.of("cannot read events")
                    .with(LogKey.OBJECT, object.getNamespace() + "/" + object.getName())
                    .with(LogKey.REASON, e.getMessage())
                    .warn(LOG);
            return List.of();
        }
    }

    /** Returns the newest Event. Scheduling failures are ignored once the pod has a node. */
    static Optional<Event> newestRelevant(Pod pod, List<Event> events) {
        boolean hasNode = pod.getSpec().getNodeName() != null;
        return events.stream()
                .filter(event -> event.getReason() != null)
                .filter(event -> !hasNode || !event.getReason().equals("FailedScheduling"))
                .max(Comparator.comparing(PodEvents::timestamp));
    }

    private static Optional<Event> latest(List<Event> events) {
        return events.stream().max(Comparator.comparing(PodEvents::timestamp));
    }

    private static Instant timestamp(Event event) {
        String micro =
                event.getEventTime() == null ? null : event.getEventTime().getTime();
        return Stream.of(event.getLastTimestamp(), micro, event.getFirstTimestamp())
                .filter(time -> time != null && !time.isEmpty())
                .findFirst()
                .map(Instant::parse)
                .orElse(Instant.MIN);
    }

    private static String text(String message) {
        return message == null ? "" : message;
    }
}
