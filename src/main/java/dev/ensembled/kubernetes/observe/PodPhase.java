package dev.ensembled.kubernetes.observe;

import dev.ensembled.reconciler.observed.Instance.Disk;
import dev.ensembled.reconciler.observed.Instance.Phase;
import dev.ensembled.reconciler.observed.Instance.Problem;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A pod's phase, with the reason as Kubernetes reports it.
 *
 * <p>A pod on a node that has stopped reporting is recognized without reading nodes. The node lifecycle controller then
 * sets the Ready condition to False and leaves ContainersReady at True, which the kubelet never does for a pod without
 * readiness gates (MarkPodsNotReady in Kubernetes 1.34). A pod that still exists well after its deletion deadline also
 * counts as being on an unreachable node.
 */
public record PodPhase(Phase phase, String reason, String message) {
    private static final Duration DELETION_GRACE = Duration.ofSeconds(15);
    static final String SERVER = "zookeeper";

    public static PodPhase of(Pod pod, Instant now) {
        PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            return terminating(pod, now);
        }
        if (nodeLost(pod, status)) {
            return new PodPhase(
                    Phase.UNKNOWN, "NodeLost", "node " + pod.getSpec().getNodeName() + " stopped reporting its status");
        }
        return switch (text(status.getPhase())) {
            case "Unknown" -> new PodPhase(Phase.UNKNOWN, text(status.getReason()), text(status.getMessage()));
            case "Failed", "Succeeded" ->
                new PodPhase(
                        Phase.CRASHED, firstNonBlank(status.getReason(), status.getPhase()), text(status.getMessage()));
            default -> ofServer(status);
        };
    }

    /** Maps the reason to the problem that decisions depend on. */
    Problem problem() {
        return switch (reason) {
            case ContainerEnd.MEMORY_LIMIT -> Problem.MEMORY_LIMIT;
            case ContainerEnd.HEAP_FULL -> Problem.HEAP_FULL;
            default ->
                switch (phase) {
                    case PENDING -> startProblem(reason.toLowerCase(Locale.ROOT));
                    case CRASHED -> reason.contains("BackOff") ? Problem.BACK_OFF : Problem.NONE;
                    case RUNNING, TERMINATING, UNKNOWN -> Problem.NONE;
                };
        };
    }

    /**
     * Kubernetes documents no complete list of reasons. Those from waiting containers, the PodScheduled condition and
     * Events are therefore recognized by common substrings, such as "image" in ErrImagePull and ImagePullBackOff.
     */
    private static Problem startProblem(String reason) {
        if (reason.contains("schedul")) {
            return Problem.UNSCHEDULABLE;
        } else if (reason.contains("image")) {
            return Problem.IMAGE;
        }
        return reason.contains("volume") || reason.contains("mount") || reason.contains("attach")
                ? Problem.VOLUME
                : Problem.NONE;
    }

    /**
     * Whether the kubelet reports that one of these PersistentVolumes cannot be mounted. The name is checked because
     * the kubelet uses the same reason for Secrets.
     */
    static boolean isFailedMount(Set<String> volumes, String reason, String message) {
        return "FailedMount".equals(reason)
                && volumes.stream().anyMatch(name -> message.contains("volume \"" + name + "\""));
    }

    /** Returns the start time of the server's last terminated container; empty if none has terminated. */
    static Optional<Instant> lastStart(Pod pod) {
        return server(Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new))
                .flatMap(container ->
                        ContainerEnd.of(container.getState()).or(() -> ContainerEnd.of(container.getLastState())))
                // The kubelet reports no start time for a container that the runtime has lost.
                .map(end -> end.state().getStartedAt() == null
                        ? Instant.MIN
                        : Instant.parse(end.state().getStartedAt()));
    }

    private static PodPhase terminating(Pod pod, Instant now) {
        Instant due = Instant.parse(pod.getMetadata().getDeletionTimestamp());
        return now.isAfter(due.plus(DELETION_GRACE))
                ? new PodPhase(
                        Phase.UNKNOWN,
                        "NotGone",
                        "not deleted by its deadline " + due + "; check whether node "
                                + pod.getSpec().getNodeName() + " is running")
                : new PodPhase(Phase.TERMINATING, "Terminating", "");
    }

    private static boolean nodeLost(Pod pod, PodStatus status) {
        List<?> gates = pod.getSpec().getReadinessGates();
        return (gates == null || gates.isEmpty())
                && condition(status, "Ready")
                        .filter(ready -> ready.getStatus().equals("False"))
                        .isPresent()
                && condition(status, "ContainersReady")
                        .filter(ready -> ready.getStatus().equals("True"))
                        .isPresent();
    }

    private static PodPhase ofServer(PodStatus status) {
        Optional<ContainerStatus> server = server(status);
        ContainerState state = server.map(ContainerStatus::getState).orElseGet(ContainerState::new);
        Optional<ContainerEnd> last = server.map(ContainerStatus::getLastState).flatMap(ContainerEnd::of);
        if (state.getRunning() != null) {
            return running(status, state.getRunning(), last);
        }
        if (state.getTerminated() != null) {
            return crashed(
                    firstNonBlank(state.getTerminated().getReason(), "Terminated"),
                    new ContainerEnd(state.getTerminated()));
        }
        ContainerStateWaiting waiting = state.getWaiting();
        return last.map(end -> crashed(waiting == null ? "Waiting" : text(waiting.getReason()), end))
                .orElseGet(() -> neverStarted(status, waiting));
    }

    /** A container that ran out of memory counts as short of memory until it has been ready again. */
    private static PodPhase running(PodStatus status, ContainerStateRunning running, Optional<ContainerEnd> last) {
        return last.filter(end -> isUnreadySince(running, status))
                .flatMap(end -> end.shortage().map(shortage -> new PodPhase(Phase.RUNNING, shortage, end.describe())))
                .orElseGet(() -> new PodPhase(Phase.RUNNING, "", ""));
    }

    private static boolean isUnreadySince(ContainerStateRunning running, PodStatus status) {
        return condition(status, "Ready")
                .filter(ready -> ready.getStatus().equals("False"))
                .filter(ready -> ready.getLastTransitionTime() != null && running.getStartedAt() != null)
                .filter(ready ->
                        !Instant.parse(ready.getLastTransitionTime()).isAfter(Instant.parse(running.getStartedAt())))
                .isPresent();
    }

    /** Whether the server container is running, and the pod has not been ready since that container started. */
    static boolean isStarting(Pod pod) {
        PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
        return server(status)
                .map(ContainerStatus::getState)
                .map(ContainerState::getRunning)
                .filter(running -> isUnreadySince(running, status))
                .isPresent();
    }

    /** Whether the kubelet reports the server's own container as not ready. A sidecar, a readiness gate or a lost node affects only the pod. */
    static boolean failsProbe(Pod pod) {
        return server(Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new))
                .filter(container -> Boolean.FALSE.equals(container.getReady()))
                .isPresent();
    }

    /** Returns the termination message of the server's last container; empty if the pod has been ready since. */
    static Optional<String> terminationMessage(Pod pod) {
        return server(Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new))
                .filter(container ->
                        container.getState() == null || container.getState().getRunning() == null || isStarting(pod))
                .flatMap(container ->
                        ContainerEnd.of(container.getState()).or(() -> ContainerEnd.of(container.getLastState())))
                .map(ContainerEnd::message);
    }

    private static PodPhase crashed(String reason, ContainerEnd end) {
        return new PodPhase(Phase.CRASHED, end.shortage().orElse(reason), end.describe());
    }

    private static PodPhase neverStarted(PodStatus status, ContainerStateWaiting waiting) {
        Optional<PodCondition> unscheduled = condition(status, "PodScheduled")
                .filter(condition -> condition.getStatus().equals("False"));
        if (unscheduled.isPresent()) {
            return new PodPhase(
                    Phase.PENDING,
                    firstNonBlank(unscheduled.get().getReason(), "Unschedulable"),
                    text(unscheduled.get().getMessage()));
        }
        for (ContainerStatus init : status.getInitContainerStatuses()) {
            Optional<PodPhase> blocked = blockedBy(init);
            if (blocked.isPresent()) {
                return blocked.get();
            }
        }
        return waiting == null
                ? new PodPhase(Phase.PENDING, "Pending", text(status.getMessage()))
                : new PodPhase(Phase.PENDING, text(waiting.getReason()), text(waiting.getMessage()));
    }

    private static Optional<PodPhase> blockedBy(ContainerStatus init) {
        ContainerState state = Objects.requireNonNullElseGet(init.getState(), ContainerState::new);
        String name = "init container " + init.getName() + ": ";
        if (state.getWaiting() != null && !text(state.getWaiting().getReason()).equals("PodInitializing")) {
            return Optional.of(new PodPhase(
                    Phase.PENDING,
                    "Init:" + text(state.getWaiting().getReason()),
                    name + text(state.getWaiting().getMessage())));
        }
        if (state.getTerminated() != null
                && !Integer.valueOf(0).equals(state.getTerminated().getExitCode())) {
            return Optional.of(new PodPhase(
                    Phase.PENDING,
                    "Init:" + firstNonBlank(state.getTerminated().getReason(), "Error"),
                    name + "exit code " + state.getTerminated().getExitCode()));
        }
        return Optional.empty();
    }

    /**
     * Returns the disk state that the start script reported through its exit code. A running container has no such
     * report, because an earlier exit says nothing about a server that started later.
     */
    static Disk disk(Pod pod) {
        PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
        return server(status)
                .filter(container ->
                        container.getState() == null || container.getState().getRunning() == null)
                .flatMap(container ->
                        ContainerEnd.of(container.getState()).or(() -> ContainerEnd.of(container.getLastState())))
                .map(ContainerEnd::disk)
                .orElse(Disk.FINE);
    }

    /** Returns the server container's status. In a previous owner's pods, the container may have a different name. */
    private static Optional<ContainerStatus> server(PodStatus status) {
        List<ContainerStatus> containers = status.getContainerStatuses();
        return containers.stream()
                .filter(container -> container.getName().equals(SERVER))
                .findFirst()
                .or(() -> containers.stream().findFirst());
    }

    /** Whether a pod's server is serving, according to the last readiness probe. */
    public static boolean isReady(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() == null
                && readiness(pod)
                        .filter(condition -> condition.getStatus().equals("True"))
                        .isPresent();
    }

    static Optional<PodCondition> readiness(Pod pod) {
        return condition(Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new), "Ready");
    }

    static Optional<PodCondition> condition(PodStatus status, String type) {
        return status.getConditions().stream()
                .filter(condition -> condition.getType().equals(type))
                .findFirst();
    }

    private static String firstNonBlank(String first, String second) {
        return first == null || first.isBlank() ? second : first;
    }

    private static String text(String text) {
        return text == null ? "" : text;
    }
}
