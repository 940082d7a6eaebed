package dev.ensembled.telemetry.progress;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A member's restart, beginning with the step that terminated its instance. Used by one thread at a time. */
final class Restart {
    private final String terminatedUid;
    private final Instant began;
    private final Set<RestartPhase> reached = EnumSet.noneOf(RestartPhase.class);

    /**
     * Creates a restart.
     *
     * @param terminatedUid the UID of the instance that the step terminated
     */
    Restart(String terminatedUid, Instant began) {
        this.terminatedUid = terminatedUid;
        this.began = began;
    }

    Instant began() {
        return began;
    }

    /** Records a phase, and returns whether it had not been reached before. */
    boolean reach(RestartPhase phase) {
        return reached.add(phase);
    }

    boolean has(RestartPhase phase) {
        return reached.contains(phase);
    }

    /** The observable phases that the member has reached, in order. Excludes ASKED and PROVEN, which steps report. */
    List<RestartPhase> phases(Member member) {
        Optional<Instance> next =
                member.instance().filter(instance -> !instance.uid().equals(terminatedUid));
        if (next.isEmpty()) {
            return member.instance().isEmpty() ? List.of(RestartPhase.GONE) : List.of();
        }
        if (next.get().phase() != Instance.Phase.RUNNING) {
            return List.of(RestartPhase.GONE);
        }
        if (!member.serves()) {
            return List.of(RestartPhase.GONE, RestartPhase.RUNNING);
        }
        return member.isHealthy()
                ? List.of(RestartPhase.GONE, RestartPhase.RUNNING, RestartPhase.SERVING, RestartPhase.READY)
                : List.of(RestartPhase.GONE, RestartPhase.RUNNING, RestartPhase.SERVING);
    }
}
