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
 * Explains why a pod does not start where the pod itself does not show the reason: a volume that is not attached or mounted
 * shows only in the pod's Events, and a pod that a quota or an admission webhook refuses only in those of the StatefulSet.
 * They are read on demand, because watching all Events of a cluster costs too much. Thread-safe.
 */
public final class PodEvents {
    private static final Logger LOG = Logger.getLogger(PodEvents.class);
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(15);

    /** After a burst, Kubernetes lets a controller report one Event for each object in this time. */
    private static final Duration EVENT_RATE_LIMIT = Duration.ofMinutes(5);

    private static final Set<String> SAY_NOTHING = Set.of("", "Pending", "ContainerCreating", "PodInitializing");

    /** Of a storage class that cannot make the volume, and of a claim without a class. */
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

    /** Returns the phase of a pod, with the reason from its newest Event if it has no reason itself. */
    PodPhase explained(Pod pod, PodPhase phase) {
        Instant created = Instant.parse(pod.getMetadata().getCreationTimestamp());
        boolean unexplained = phase.phase() == Phase.PENDING
                && SAY_NOTHING.contains(phase.reason())
                && clock.instant().isAfter(created.plus(LONG_ENOUGH));
        return unexplained
                ? newest.ask(pod.getMetadata().getUid(), () -> telling(pod, ask(pod.getMetadata())))
                        .map(event -> new PodPhase(phase.phase(), event.getReason(), text(event.getMessage())))
                        .orElse(phase)
                : phase;
    }

    /**
     * Returns the phase of a pod whose container has ended, with the reason why it is not started again if one of these volumes cannot be
     * mounted. After a reboot of its node, the pod shows only how its last container ended.
     */
    PodPhase explained(Pod pod, PodPhase phase, Set<String> volumes) {
        boolean isLate = PodPhase.readiness(pod)
                .map(PodCondition::getLastTransitionTime)
                .filter(unready ->
                        clock.instant().isAfter(Instant.parse(unready).plus(LONG_ENOUGH)))
                .isPresent();
        if (phase.phase() != Phase.CRASHED || phase.problem() == Problem.BACK_OFF || !isLate) {
            return phase;
        }
        return newest.ask(pod.getMetadata().getUid() + "/mount", () -> failedMount(volumes, ask(pod.getMetadata())))
                .filter(event ->
                        PodPhase.lastStart(pod).filter(at(event)::isAfter).isPresent())
                .map(event -> new PodPhase(phase.phase(), event.getReason(), event.getMessage()))
                .orElse(phase);
    }

    private static Optional<Event> failedMount(Set<String> volumes, List<Event> events) {
        return latest(events.stream()
                .filter(event -> PodPhase.isFailedMount(volumes, event.getReason(), text(event.getMessage())))
                .toList());
    }

    /** Adds to the phase of a pod why a claim has no volume: the pod shows neither the claim nor its storage class. */
    PodPhase explained(PodPhase phase, PersistentVolumeClaim claim) {
        String storageClass = claim.getSpec().getStorageClassName();
        return newest.ask(claim.getMetadata().getUid(), () -> latest(ask(claim.getMetadata(), Map.of())))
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
     * Returns the warning of a StatefulSet that explains why its pod is missing.
     *
     * @param since when the pod was first missing
     */
    Optional<String> refusal(StatefulSet set, String pod, Instant since) {
        return clock.instant().isAfter(since.plus(LONG_ENOUGH))
                ? newest.ask(set.getMetadata().getUid() + "/" + pod, () -> refusing(pod, since, ask(set.getMetadata())))
                        .map(event -> event.getReason() + " (" + summary(event) + ")")
                : Optional.empty();
    }

    /**
     * Returns why a pod that exists counts as missing: its labels were changed. Its StatefulSet has released it then, and cannot create
     * another one of that name.
     *
     * @param since when the pod was first missing
     */
    Optional<String> release(ObjectNames names, String pod, Instant since) {
        String namespace = names.id().namespace();
        return clock.instant().isAfter(since.plus(LONG_ENOUGH))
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
     * Returns the newest failure to create this pod, or else the failure at another ordinal that keeps the controller from reaching it. An old
     * failure to create is about a pod that was created in the end.
     */
    static Optional<Event> refusing(String pod, Instant since, List<Event> events) {
        List<Event> rejections = events.stream()
                .filter(event -> "FailedCreate".equals(event.getReason()))
                .filter(event -> !at(event).isBefore(since.truncatedTo(ChronoUnit.SECONDS)))
                .toList();
        return latest(rejections.stream()
                        .filter(event -> text(event.getMessage()).contains("Pod " + pod + " "))
                        .toList())
                .or(() -> latest(rejections))
                .or(() -> latest(events.stream()
                        .filter(event -> "FailedUpdate".equals(event.getReason()))
                        .filter(event -> at(event).isAfter(since.minus(EVENT_RATE_LIMIT)))
                        .toList()));
    }

    /** The message of a rejected update continues with a diff of the whole pod. */
    static String summary(Event event) {
        String message = text(event.getMessage());
        return "FailedUpdate".equals(event.getReason())
                ? message.replaceFirst("(?s)( other than |\\n).*", "")
                : message;
    }

    /** Returns no Events if they cannot be read: the pod stays unexplained, which is no reason to abort the observation. */
    private List<Event> ask(ObjectMeta object) {
        return ask(object, Map.of("type", "Warning"));
    }

    private List<Event> ask(ObjectMeta object, Map<String, String> fields) {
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

    /** Returns the newest Event. What prevented the scheduling of a pod does not count once the pod has a node. */
    static Optional<Event> telling(Pod pod, List<Event> events) {
        boolean hasNode = pod.getSpec().getNodeName() != null;
        return events.stream()
                .filter(event -> event.getReason() != null)
                .filter(event -> !hasNode || !event.getReason().equals("FailedScheduling"))
                .max(Comparator.comparing(PodEvents::at));
    }

    private static Optional<Event> latest(List<Event> events) {
        return events.stream().max(Comparator.comparing(PodEvents::at));
    }

    private static Instant at(Event event) {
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
