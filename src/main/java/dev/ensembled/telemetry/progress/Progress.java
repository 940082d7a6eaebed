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

/** The last known progress of one ensemble, with which each new result is compared. Used by one thread at a time. */
final class Progress {
    /** Gates that wait for the user or for the clock, rather than for a problem to be fixed. */
    private static final Set<Gate> DECISION_GATES = EnumSet.of(Gate.APPROVAL, Gate.PAUSED, Gate.WINDOW);

    /** Gates that are closed only while a spec change is pending. */
    private static final Set<Gate> CHANGE_GATES = EnumSet.of(Gate.WINDOW, Gate.APPROVAL);

    private final EnsembleId id;
    private final Consumer<Consumer<ProgressListener>> changes;
    private final Health health;
    private final Map<Integer, Restart> restarts = new TreeMap<>();
    private final Map<String, String> reported = new HashMap<>();
    private Optional<ClosedGate> closed = Optional.empty();
    private Optional<OngoingRollout> rollout = Optional.empty();
    private Optional<AttemptKey> lastAttempt = Optional.empty();
    private Optional<String> awaited = Optional.empty();
    private boolean inherited;
    private Long generation;
    private Integer leader;

    Progress(EnsembleId id, Consumer<Consumer<ProgressListener>> changes) {
        this.id = id;
        this.changes = changes;
        this.health = new Health(changes);
    }

    /** Identifies a step and its outcome, without the reason, whose text varies. */
    private record AttemptKey(String step, Class<?> outcome) {}

    void update(ReconcileResult latest) {
        Instant now = latest.ended();
        Subject subject = new Subject(
                id, latest.result().map(result -> result.status().source()).map(EnsembleStatus.SourceStatus::commit));
        if (!inherited && latest.result().isPresent()) {
            inherited = true;
            health.inherit(latest.result().get().observed().status(), now);
        }
        health.reportCycle(subject, latest.failure(), now);
        if (latest.failure().isEmpty()) {
            trackSuccessfulCycle(subject, latest.result().orElseThrow(), now);
        } else {
            // A cycle that failed in its step or in its report has still observed the members
            latest.result()
                    .filter(result -> !result.observed().members().isEmpty())
                    .ifPresent(result ->
                            health.reportDegradation(subject, result, this::isRestarting, Optional.empty(), now));
        }
    }

    private boolean isRestarting(int member) {
        return restarts.containsKey(member) && !restarts.get(member).has(RestartPhase.READY);
    }

    private void trackSuccessfulCycle(Subject subject, ReconcileCycle.Result result, Instant now) {
        beginOrRetarget(subject, result, now);
        rollout.ifPresent(running -> running.reportPlannedRestarts(subject, result.status(), changes));
        trackLeader(subject, result.status().leader());
        trackRestarts(subject, result, now);
        trackGate(subject, ClosedGate.of(result, now), now);
        result.attempt().ifPresent(attempt -> trackAttempt(subject, attempt, result));
        Optional<ClosedGate> unexplained = closed.filter(gate -> rollout.isEmpty());
        boolean healthy = health.reportDegradation(subject, result, this::isRestarting, unexplained, now);
        health.reportObstacles(subject, result.status(), closed, healthy, now);
        if (result.decision().isDone()) {
            awaited = Optional.empty();
            rollout.map(running -> running.summary(now))
                    .ifPresent(summary -> publish(listener -> listener.rolloutDone(subject, summary)));
            rollout = Optional.empty();
            restarts.clear();
        }
        reportConditions(subject, result.status());
    }

    private void publish(Consumer<ProgressListener> change) {
        changes.accept(change);
    }

    private void beginOrRetarget(Subject subject, ReconcileCycle.Result result, Instant now) {
        Long latest = result.status().observedGeneration();
        boolean first = generation == null;
        boolean changed = !first && !Objects.equals(generation, latest);
        generation = latest == null ? 0L : latest;
        if (changed) {
            health.specChanged();
            awaited = Optional.empty();
        }
        if (rollout.isPresent()) {
            if (changed) {
                rollout.get().retarget();
                publish(listener -> listener.rolloutRetargeted(subject));
            }
        } else if (!result.decision().isDone() && (changed || changesSomething(result))) {
            Instant began = result.attempt().map(Attempt::began).orElse(now);
            rollout = Optional.of(new OngoingRollout(began));
            boolean found = first && result.status().wasBootstrapped();
            publish(listener -> listener.rolloutBegan(subject, began, found));
        }
    }

    private static boolean changesSomething(ReconcileCycle.Result result) {
        boolean acts = result.attempt()
                .filter(attempt -> attempt.step().kind() != StepKind.RunningSanityTest)
                .isPresent();
        // A membership change leaves no server outdated, so the gate is the only sign of it
        boolean waits =
                result.decision().closedGate().filter(CHANGE_GATES::contains).isPresent();
        return acts || waits || result.status().outdated() > 0;
    }

    private void trackLeader(Subject subject, Integer now) {
        if (now != null) {
            if (leader != null && !leader.equals(now)) {
                rollout.ifPresent(OngoingRollout::leaderChanged);
                publish(listener -> listener.leaderChanged(subject, now));
            }
            leader = now;
        }
    }

    private void trackRestarts(Subject subject, ReconcileCycle.Result result, Instant now) {
        for (Member member : result.observed().members()) {
            Restart restart = restarts.get(member.id());
            if (restart != null) {
                for (RestartPhase phase : restart.phases(member)) {
                    boolean isNew = recordPhase(subject, member.id(), phase, now);
                    if (isNew && phase == RestartPhase.SERVING) {
                        Duration took = Duration.between(restart.began(), now);
                        publish(listener -> listener.memberBack(
                                subject, member.id(), member.server().describe(), took));
                    }
                }
            }
        }
    }

    private boolean recordPhase(Subject subject, int member, RestartPhase phase, Instant now) {
        Restart restart = restarts.get(member);
        boolean isNew = restart.reach(phase);
        if (isNew) {
            Duration took = Duration.between(restart.began(), now);
            publish(listener -> listener.restartReached(subject, member, phase, took));
        }
        return isNew;
    }

    /** Completes the restarts of all ready members, after a sanity test has passed. */
    private void completeRestarts(Subject subject, Instant now) {
        List.copyOf(restarts.keySet()).stream()
                .filter(member -> restarts.get(member).has(RestartPhase.READY))
                .forEach(member -> {
                    recordPhase(subject, member, RestartPhase.PROVEN, now);
                    restarts.remove(member);
                });
    }

    private void trackGate(Subject subject, Optional<ClosedGate> now, Instant at) {
        if (now.isPresent() && closed.filter(now.get()::isSameState).isPresent()) {
            return;
        }
        Optional<ClosedGate> before = closed;
        closed = now;
        if (now.isPresent()) {
            publish(listener -> listener.gateClosed(subject, now.get(), before));
            now.filter(gate -> !gate.stalled() && DECISION_GATES.contains(gate.gate()))
                    .ifPresent(gate -> reportAwaitedDecision(subject, gate));
        } else {
            before.ifPresent(opened ->
                    publish(listener -> listener.gateOpened(subject, opened, Duration.between(opened.since(), at))));
        }
    }

    /** Reports each awaited decision once, even if a restarting member closes other gates in between. */
    private void reportAwaitedDecision(Subject subject, ClosedGate gate) {
        Optional<String> decision = Optional.of(gate.gate() + ": " + gate.reason());
        if (!decision.equals(awaited)) {
            awaited = decision;
            publish(listener -> listener.decisionAwaited(subject, gate));
        }
    }

    private void trackAttempt(Subject subject, Attempt attempt, ReconcileCycle.Result result) {
        boolean applied = attempt.outcome().isApplied();
        AttemptKey now =
                new AttemptKey(attempt.step().describe(), attempt.outcome().getClass());
        if (applied || lastAttempt.filter(now::equals).isEmpty()) {
            Optional<Member> member = attempt.step()
                    .affectedMember()
                    .flatMap(affected -> result.observed().members().stream()
                            .filter(each -> each.id() == affected)
                            .findFirst());
            Optional<String> role =
                    member.filter(Member::serves).map(each -> each.server().describe());
            publish(listener -> listener.stepTried(subject, attempt, role));
            if (applied && attempt.step().kind().restartsMember()) {
                member.flatMap(Member::instance).ifPresent(old -> {
                    int restarted = member.get().id();
                    restarts.put(restarted, new Restart(old.uid(), attempt.began()));
                    recordPhase(subject, restarted, RestartPhase.ASKED, attempt.ended());
                });
                rollout.ifPresent(OngoingRollout::restarted);
                awaited = Optional.empty();
            }
            if (applied && attempt.step().kind() == StepKind.RunningSanityTest) {
                completeRestarts(subject, attempt.ended());
            }
        }
        lastAttempt = Optional.of(now);
    }

    private void reportConditions(Subject subject, EnsembleStatus status) {
        reportCondition(
                "RemovalPending", status, message -> publish(listener -> listener.removalWaits(subject, message)));
        reportCondition(
                "BackupFailing", status, message -> publish(listener -> listener.backupFails(subject, message)));
    }

    /** Reports a condition that is present only while it is true, once for each reason. */
    private void reportCondition(String type, EnsembleStatus status, Consumer<String> report) {
        Optional<Condition> now = status.condition(type);
        String reason = now.map(Condition::reason).orElse("");
        if (now.isPresent() && !reason.equals(reported.get(type))) {
            report.accept(now.get().message());
        }
        reported.put(type, reason);
    }
}
