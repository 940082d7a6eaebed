package dev.ensembled.kubernetes.observe;

import dev.ensembled.reconciler.observed.Cause;
import dev.ensembled.reconciler.observed.ErrorLines;
import dev.ensembled.reconciler.observed.Instance.Disk;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import java.util.Objects;
import java.util.Optional;

/** How the container of a server ended: what its exit code and its last message say. */
record ContainerEnd(ContainerStateTerminated state) {
    /** The kubelet's reason for a container that reached its memory limit. */
    static final String MEMORY_LIMIT = "OOMKilled";

    /** Our reason for a container that ended because the heap of its JVM was full. */
    static final String HEAP_FULL = "OutOfMemory";

    private static final int HIGHEST_OWN_EXIT_CODE = 128;

    /** Returns the end in a state of a container; empty if there is no state, or the container did not end in it. */
    static Optional<ContainerEnd> of(ContainerState state) {
        return Optional.ofNullable(state).map(ContainerState::getTerminated).map(ContainerEnd::new);
    }

    /** Returns which memory was too small, by the kubelet's report or by the last message of the JVM or the server. */
    Optional<String> shortage() {
        if (MEMORY_LIMIT.equals(state.getReason())) {
            return Optional.of(MEMORY_LIMIT);
        }
        return Cause.in(message()).filter(Cause.HEAP_FULL::equals).map(cause -> HEAP_FULL);
    }

    /**
     * Returns the disk state that the start script reported by its exit code. The script reports all data that a server could not
     * load as corrupt, but a record that exceeds the server's limit is intact.
     */
    Disk disk() {
        Disk reported = Disk.ofExitCode(Objects.requireNonNullElse(state.getExitCode(), 0));
        return reported == Disk.CORRUPT
                        && Cause.RECORD_TOO_LARGE.find(message()).isPresent()
                ? Disk.FINE
                : reported;
    }

    String describe() {
        String code = "exit code " + state.getExitCode();
        String quoted = wasKilled() || ErrorLines.areMixedWithRoutine(message()) ? ErrorLines.of(message()) : message();
        return quoted.isBlank() ? code : code + ": " + quoted.strip();
    }

    /** A container that a signal or a power cut has ended leaves no message, so the kubelet takes the end of its log. */
    private boolean wasKilled() {
        return Objects.requireNonNullElse(state.getExitCode(), 0) > HIGHEST_OWN_EXIT_CODE;
    }

    String message() {
        return Objects.requireNonNullElse(state.getMessage(), "");
    }
}
