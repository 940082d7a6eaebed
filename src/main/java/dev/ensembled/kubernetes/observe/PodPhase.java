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
 * The phase of a pod, with the reason in the words of Kubernetes.
 *
 * <p>A pod on a node that has stopped reporting is recognized without reading nodes: the node lifecycle controller then
 * sets the condition Ready to False and leaves ContainersReady at True, which the kubelet never does for a pod without
 * readiness gates (MarkPodsNotReady in Kubernetes 1.34). A pod that still exists well after the time at which it should
 * have been gone is on an unreachable node too.
 */
public record PodPhase(Phase phase, String reason, String message) {
    private static final Duration GONE_BY_THEN = Duration.ofSeconds(15);
    static final String SERVER = "zookeeper";

    public static PodPhase of(Pod pod, Instant now) {
        PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            return leaving(pod, now);
        }
        if (nodeLost(pod, status)) {
            return new PodPhase(
                    Phase.UNKNOWN, "NodeLost", "node " + pod.getSpec().getNodeName() + " stopped reporting its status");
        }
        return switch (text(status.getPhase())) {
            case "Unknown" -> new PodPhase(Phase.UNKNOWN, text(status.getReason()), text(status.getMessage()));
            case "Failed", "Succeeded" ->
                new PodPhase(Phase.CRASHED, either(status.getReason(), status.getPhase()), text(status.getMessage()));
            default -> ofServer(status);
        };
    }

    /** The problem on which a decision depends, by the reason. */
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
     * Kubernetes documents no closed list of reasons: those of a waiting container, of the condition PodScheduled and of
     * Events are recognized by the words that they have in common, such as ErrImagePull and ImagePullBackOff.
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

    /** Whether the kubelet reports that one of these PersistentVolumes cannot be mounted; it uses the same reason for Secrets. */
    static boolean isFailedMount(Set<String> volumes, String reason, String message) {
        return "FailedMount".equals(reason)
                && volumes.stream().anyMatch(name -> message.contains("volume \"" + name + "\""));
    }

    /** Returns when the server's last container was started; empty if none has ended. */
    static Optional<Instant> lastStart(Pod pod) {
        return server(Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new))
                .flatMap(container ->
                        ContainerEnd.of(container.getState()).or(() -> ContainerEnd.of(container.getLastState())))
                // The kubelet has no time for a container that its runtime has lost.
                .map(end -> end.state().getStartedAt() == null
                        ? Instant.MIN
                        : Instant.parse(end.state().getStartedAt()));
    }

    private static PodPhase leaving(Pod pod, Instant now) {
        Instant due = Instant.parse(pod.getMetadata().getDeletionTimestamp());
        return now.isAfter(due.plus(GONE_BY_THEN))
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
                    either(state.getTerminated().getReason(), "Terminated"), new ContainerEnd(state.getTerminated()));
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

    /** Whether the container of the server runs, and the pod has not been ready since that container was started. */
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

    /** Returns the termination message of the server's last container; empty if the pod has been ready after it. */
    static Optional<String> lastWords(Pod pod) {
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
                    either(unscheduled.get().getReason(), "Unschedulable"),
                    text(unscheduled.get().getMessage()));
        }
        for (ContainerStatus init : status.getInitContainerStatuses()) {
            Optional<PodPhase> held = heldBy(init);
            if (held.isPresent()) {
                return held.get();
            }
        }
        return waiting == null
                ? new PodPhase(Phase.PENDING, "Pending", text(status.getMessage()))
                : new PodPhase(Phase.PENDING, text(waiting.getReason()), text(waiting.getMessage()));
    }

    private static Optional<PodPhase> heldBy(ContainerStatus init) {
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
                    "Init:" + either(state.getTerminated().getReason(), "Error"),
                    name + "exit code " + state.getTerminated().getExitCode()));
        }
        return Optional.empty();
    }

    /**
     * Returns the disk state that the start script reported by its exit code. An earlier exit says nothing about a server that was
     * started later, so a container that runs has no such report.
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

    /** Returns the status of the container of the server. In the pods of a former owner, the container may have another name. */
    private static Optional<ContainerStatus> server(PodStatus status) {
        List<ContainerStatus> containers = status.getContainerStatuses();
        return containers.stream()
                .filter(container -> container.getName().equals(SERVER))
                .findFirst()
                .or(() -> containers.stream().findFirst());
    }

    /** Whether the server of a pod serves, as the readiness probe found last. */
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

    private static String either(String first, String second) {
        return first == null || first.isBlank() ? second : first;
    }

    private static String text(String text) {
        return text == null ? "" : text;
    }
}
