package dev.ensembled.telemetry.progress;

import dev.ensembled.reconciler.cycle.ReconcileCycle.Attempt;
import dev.ensembled.reconciler.report.ReportedFinding;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.VitalSign;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Gets each change once, in order and one at a time. A method that is not overridden ignores its change. */
public interface ProgressListener {
    /** The ensemble was seen for the first time since the process started. */
    default void firstSeen(EnsembleId ensemble) {}

    /**
     * A rollout began, or one was found in progress when the daemon started.
     *
     * @param at when it began or was found; its first step is not before
     */
    default void rolloutBegan(Subject subject, Instant at, boolean foundInProgress) {}

    /** Another spec was accepted during a rollout. */
    default void rolloutRetargeted(Subject subject) {}

    /** It is known how many members a rollout has to restart; at least 1. */
    default void restartsPlanned(Subject subject, int restarts) {}

    /**
     * A step was tried. A step that is tried again with the same outcome is not reported again, unless it was applied.
     *
     * @param role of the affected member before the step; empty if it did not serve, or there is none
     */
    default void stepTried(Subject subject, Attempt attempt, Optional<String> role) {}

    /**
     * A restart reached a phase. Phases that were passed between two looks are reported together, at the later one.
     *
     * @param took since the step began that restarted the member
     */
    default void restartReached(Subject subject, int member, RestartPhase phase, Duration took) {}

    /** A member that was restarted or replaced serves in another instance. */
    default void memberBack(Subject subject, int member, String role, Duration took) {}

    /** Another member leads than before. */
    default void leaderChanged(Subject subject, int member) {}

    /**
     * A gate closed, or a gate that was closed became a reason for a person to act, or no longer is one.
     *
     * @param before the state that it replaces; empty if no gate was closed
     */
    default void gateClosed(Subject subject, ClosedGate gate, Optional<ClosedGate> before) {}

    /** No gate is closed any more. */
    default void gateOpened(Subject subject, ClosedGate gate, Duration closedFor) {}

    /** The rollout is done: every member runs the wanted revision, and the sanity test passed. */
    default void rolloutDone(Subject subject, RolloutSummary summary) {}

    /** An approval, a maintenance window or the end of a pause is awaited; told once, whichever gates close in between. */
    default void decisionAwaited(Subject subject, ClosedGate gate) {}

    /** A person must act; told once for each gate until the ensemble has {@linkplain #resumed resumed}. */
    default void stalled(Subject subject, ClosedGate gate) {}

    /** The ensemble is not stalled at this gate, or at another one, and its members are healthy. */
    default void resumed(Subject subject, Gate gate) {}

    /** The newest spec cannot be carried out, since the API server or a rule rejects it. */
    default void changeRejected(Subject subject, String message) {}

    /** No change is rejected any more. */
    default void rejectionEnded(Subject subject, Duration rejectedFor) {}

    /** The cycles have failed for some time. */
    default void cyclesFail(Subject subject, String reason) {}

    /** The cycles that failed succeed. */
    default void cyclesSucceed(Subject subject, Duration failedFor) {}

    /** Another number of members is down than before. */
    default void membersDown(Subject subject, int members) {}

    /** For some time, a member has been down, or there has been no leader, or the servers have disagreed. */
    default void degraded(Subject subject, String reason) {}

    /** An ensemble that was degraded is healthy. */
    default void healthyAgain(Subject subject, Duration degradedFor) {}

    /** The file of the ensemble is gone, and the removal waits for a confirmation. */
    default void removalWaits(Subject subject, String message) {}

    /** A vital sign has a finding; reported once for each reason until the finding has {@linkplain #findingCleared cleared}. */
    default void findingRaised(Subject subject, VitalSign sign, ReportedFinding finding) {}

    /** A vital sign has no finding any more, and the members are healthy. */
    default void findingCleared(Subject subject, VitalSign sign, Duration lasted) {}

    /** A backup failed, or is overdue. */
    default void backupFails(Subject subject, String message) {}

    /** The ensemble is not in the store any more. */
    default void removed(EnsembleId ensemble) {}
}
