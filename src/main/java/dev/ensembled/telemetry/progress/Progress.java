package dev.ensembled.telemetry.progress;

import dev.ensembled.driver.ReconcileResult;
import dev.ensembled.reconciler.cycle.ReconcileCycle;
import dev.ensembled.reconciler.cycle.ReconcileCycle.Attempt;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.decision.StepKind;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Condition;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Tracks one ensemble's progress by comparing each reconcile result with the last known state. Not thread-safe. */
final class Progress {
    /** Gates that wait for the user or for a maintenance window, rather than for a problem to be fixed. */
    private static final Set<Gate> DECISION_GATES = EnumSet.of(Gate.APPROVAL, Gate.PAUSED, Gate.WINDOW);

    /** Gates that are closed only while a spec change is pending. */
    private static final Set<Gate> CHANGE_GATES = EnumSet.of(Gate.WINDOW, Gate.APPROVAL);

    private final EnsembleId id;
    private final Consumer<Consumer<ProgressListener>> publisher;
    private final HealthTracker health;
    private final Map<Integer, Restart> restarts = new TreeMap<>();
    private final Map<String, String> reportedReasons = new HashMap<>();
    private Optional<ClosedGate> closedGate = Optional.empty();
    private Optional<OngoingRollout> rollout = Optional.empty();
    private Optional<AttemptKey> lastAttempt = Optional.empty();
    private Optional<String> awaitedDecision = Optional.empty();
    private boolean healthRestored;
    private Long generation;
    private Integer leader;

    Progress(EnsembleId id, Consumer<Consumer<ProgressListener>> publisher) {
        this.id = id;
        this.publisher = publisher;
        this.health = new HealthTracker(publisher);
    }

    /** Identifies a step and its outcome. The reason is left out because its text varies between attempts. */
    private record AttemptKey(String step, Class<?> outcome) {}

    void update(ReconcileResult latest) {
        Instant now = latest.finishedAt();
        Subject subject = new Subject(
                id, latest.result().map(result -> result.status().source()).map(EnsembleStatus.SourceStatus::commit));
        if (!healthRestored && latest.result().isPresent()) {
            healthRestored = true;
            health.restore(latest.result().get().observed().status(), now);
        }
        health.reportCycle(subject, latest.failure(), now);
        if (latest.failure().isEmpty()) {
            trackSuccessfulCycle(subject, latest.result().orElseThrow(), now);
        } else {
            // Even if the cycle failed while running its step or reporting status, its member observations are still
            // valid
            latest.result()
                    .filter(result -> !result.observed().members().isEmpty())
                    .ifPresent(result ->
                            health.reportDegradation(subject, result, this::isRestarting, Optional.empty(), now));
        }
    }

    private boolean isRestarting(int member) {
        return restarts.containsKey(member) && !restarts.get(member).hasReached(RestartPhase.READY);
    }

    private void trackSuccessfulCycle(Subject subject, ReconcileCycle.Result result, Instant now) {
        beginOrRetarget(subject, result, now);
        rollout.ifPresent(ongoingRollout -> ongoingRollout.reportPlannedRestarts(subject, result.status(), publisher));
        trackLeader(subject, result.status().leader());
        trackRestarts(subject, result, now);
        trackGate(subject, ClosedGate.of(result, now), now);
        result.attempt().ifPresent(attempt -> trackAttempt(subject, attempt, result));
        Optional<ClosedGate> unexpectedGate = closedGate.filter(gate -> rollout.isEmpty());
        boolean healthy = health.reportDegradation(subject, result, this::isRestarting, unexpectedGate, now);
        health.reportBlockers(subject, result.status(), closedGate, healthy, now);
        if (result.decision().isDone()) {
            awaitedDecision = Optional.empty();
            rollout.map(ongoingRollout -> ongoingRollout.summary(now))
                    .ifPresent(summary -> publish(listener -> listener.rolloutDone(subject, summary)));
            rollout = Optional.empty();
            restarts.clear();
        }
        reportConditions(subject, result.status());
    }

    private void publish(Consumer<ProgressListener> change) {
        publisher.accept(change);
    }

    private void beginOrRetarget(Subject subject, ReconcileCycle.Result result, Instant now) {
        Long latestGeneration = result.status().observedGeneration();
        boolean isFirstCycle = generation == null;
        boolean specChanged = !isFirstCycle && !Objects.equals(generation, latestGeneration);
        generation = latestGeneration == null ? 0L : latestGeneration;
        if (specChanged) {
            health.specChanged();
            awaitedDecision = Optional.empty();
        }
        if (rollout.isPresent()) {
            if (specChanged) {
                rollout.get().retarget();
                publish(listener -> listener.rolloutRetargeted(subject));
            }
        } else if (!result.decision().isDone() && (specChanged || hasPendingChange(result))) {
            Instant startTime = result.attempt().map(Attempt::startedAt).orElse(now);
            rollout = Optional.of(new OngoingRollout(startTime));
            boolean foundInProgress = isFirstCycle && result.status().wasBootstrapped();
            publish(listener -> listener.rolloutStarted(subject, startTime, foundInProgress));
        }
    }

    private static boolean hasPendingChange(ReconcileCycle.Result result) {
        boolean attemptedChange = result.attempt()
                .filter(attempt -> attempt.step().kind() != StepKind.RunningSanityTest)
                .isPresent();
        // A pending membership change does not make any server outdated, so it can only be detected from the closed
        // gate
        boolean hasBlockedChange =
                result.decision().closedGate().filter(CHANGE_GATES::contains).isPresent();
        return attemptedChange || hasBlockedChange || result.status().outdatedCount() > 0;
    }

    private void trackLeader(Subject subject, Integer currentLeader) {
        if (currentLeader != null) {
            if (leader != null && !leader.equals(currentLeader)) {
                rollout.ifPresent(OngoingRollout::recordLeaderChange);
                publish(listener -> listener.leaderChanged(subject, currentLeader));
            }
            leader = currentLeader;
        }
    }

    private void trackRestarts(Subject subject, ReconcileCycle.Result result, Instant now) {
        for (Member member : result.observed().members()) {
            Restart restart = restarts.get(member.id());
            if (restart != null) {
                for (RestartPhase phase : restart.phases(member)) {
                    boolean isNew = recordPhase(subject, member.id(), phase, now);
                    if (isNew && phase == RestartPhase.SERVING) {
                        Duration duration = Duration.between(restart.startTime(), now);
                        publish(listener -> listener.memberRejoined(
                                subject, member.id(), member.server().statusRole(), duration));
                    }
                }
            }
        }
    }

    private boolean recordPhase(Subject subject, int member, RestartPhase phase, Instant now) {
        Restart restart = restarts.get(member);
        boolean isNew = restart.markReached(phase);
        if (isNew) {
            Duration duration = Duration.between(restart.startTime(), now);
            publish(listener -> listener.restartPhaseReached(subject, member, phase, duration));
        }
        return isNew;
    }

    /** Completes the restarts of all ready members, after a sanity test has passed. */
    private void completeRestarts(Subject subject, Instant now) {
        List.copyOf(restarts.keySet()).stream()
                .filter(member -> restarts.get(member).hasReached(RestartPhase.READY))
                .forEach(member -> {
                    recordPhase(subject, member, RestartPhase.VERIFIED, now);
                    restarts.remove(member);
                });
    }

    private void trackGate(Subject subject, Optional<ClosedGate> currentGate, Instant time) {
        if (currentGate.isPresent()
                && closedGate.filter(currentGate.get()::isSameState).isPresent()) {
            return;
        }
        Optional<ClosedGate> previousGate = closedGate;
        closedGate = currentGate;
        if (currentGate.isPresent()) {
            publish(listener -> listener.gateClosed(subject, currentGate.get(), previousGate));
            currentGate
                    .filter(gate -> !gate.stalled() && DECISION_GATES.contains(gate.gate()))
                    .ifPresent(gate -> reportAwaitedDecision(subject, gate));
        } else {
            previousGate.ifPresent(openedGate -> publish(
                    listener -> listener.gateOpened(subject, openedGate, Duration.between(openedGate.since(), time))));
        }
    }

    /**
     * Reports that the rollout is waiting for a decision. The same wait is reported only once, even if a member restart
     * temporarily closes a different gate.
     */
    private void reportAwaitedDecision(Subject subject, ClosedGate gate) {
        Optional<String> decision = Optional.of(gate.gate() + ": " + gate.reason());
        if (!decision.equals(awaitedDecision)) {
            awaitedDecision = decision;
            publish(listener -> listener.decisionRequired(subject, gate));
        }
    }

    private void trackAttempt(Subject subject, Attempt attempt, ReconcileCycle.Result result) {
        boolean applied = attempt.outcome().isApplied();
        AttemptKey attemptKey =
                new AttemptKey(attempt.step().describe(), attempt.outcome().getClass());
        if (applied || lastAttempt.filter(attemptKey::equals).isEmpty()) {
            Optional<Member> member = attempt.step()
                    .affectedMember()
                    .flatMap(memberId -> result.observed().members().stream()
                            .filter(candidate -> candidate.id() == memberId)
                            .findFirst());
            Optional<String> role = member.filter(Member::isServing)
                    .map(candidate -> candidate.server().statusRole());
            publish(listener -> listener.stepAttempted(subject, attempt, role));
            if (applied && attempt.step().kind().restartsMember()) {
                member.flatMap(Member::instance).ifPresent(oldInstance -> {
                    int restartedId = member.get().id();
                    restarts.put(restartedId, new Restart(oldInstance.uid(), attempt.startedAt()));
                    recordPhase(subject, restartedId, RestartPhase.REQUESTED, attempt.endedAt());
                });
                rollout.ifPresent(OngoingRollout::recordRestart);
                awaitedDecision = Optional.empty();
            }
            if (applied && attempt.step().kind() == StepKind.RunningSanityTest) {
                completeRestarts(subject, attempt.endedAt());
            }
        }
        lastAttempt = Optional.of(attemptKey);
    }

    private void reportConditions(Subject subject, EnsembleStatus status) {
        reportCondition(
                "RemovalPending", status, message -> publish(listener -> listener.removalPending(subject, message)));
        reportCondition(
                "BackupFailing", status, message -> publish(listener -> listener.backupFailing(subject, message)));
    }

    /**
     * Reports a condition when it appears or its reason changes. Only for conditions that are omitted from the status
     * when false.
     */
    private void reportCondition(String type, EnsembleStatus status, Consumer<String> report) {
        Optional<Condition> condition = status.condition(type);
        String reason = condition.map(Condition::reason).orElse("");
        if (condition.isPresent() && !reason.equals(reportedReasons.get(type))) {
            report.accept(condition.get().message());
        }
        reportedReasons.put(type, reason);
    }
}
