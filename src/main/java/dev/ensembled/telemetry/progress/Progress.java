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

/** The progress of one ensemble: what the next result is compared with. Used by one thread at a time. */
final class Progress {
    /** The gates that a person or the clock opens while nothing is wrong. */
    private static final Set<Gate> DECISIONS = EnumSet.of(Gate.APPROVAL, Gate.PAUSED, Gate.WINDOW);

    /** Gates that are closed only while a change of the spec waits. */
    private static final Set<Gate> OF_CHANGES = EnumSet.of(Gate.WINDOW, Gate.APPROVAL);

    private final EnsembleId id;
    private final Consumer<Consumer<ProgressListener>> changes;
    private final Health health;
    private final Map<Integer, Restart> restarts = new TreeMap<>();
    private final Map<String, String> reported = new HashMap<>();
    private Optional<ClosedGate> closed = Optional.empty();
    private Optional<OngoingRollout> rollout = Optional.empty();
    private Optional<Tried> lastTried = Optional.empty();
    private Optional<String> awaited = Optional.empty();
    private boolean inherited;
    private Long generation;
    private Integer leader;

    Progress(EnsembleId id, Consumer<Consumer<ProgressListener>> changes) {
        this.id = id;
        this.changes = changes;
        this.health = new Health(changes);
    }

    /** A step and how it ended, without words that differ from time to time. */
    private record Tried(String step, Class<?> outcome) {}

    void seen(ReconcileResult latest) {
        Instant now = latest.ended();
        Subject subject = new Subject(
                id, latest.result().map(result -> result.status().source()).map(EnsembleStatus.SourceStatus::commit));
        if (!inherited && latest.result().isPresent()) {
            inherited = true;
            health.inherit(latest.result().get().observed().status(), now);
        }
        health.cycle(subject, latest.failure(), now);
        if (latest.failure().isEmpty()) {
            succeeded(subject, latest.result().orElseThrow(), now);
        } else {
            // A cycle that fails in its step, or in its report, has observed the members
            latest.result()
                    .filter(result -> !result.observed().members().isEmpty())
                    .ifPresent(result -> health.servers(subject, result, this::isRestarting, Optional.empty(), now));
        }
    }

    private boolean isRestarting(int member) {
        return restarts.containsKey(member) && !restarts.get(member).has(RestartPhase.READY);
    }

    private void succeeded(Subject subject, ReconcileCycle.Result result, Instant now) {
        beginOrRetarget(subject, result, now);
        rollout.ifPresent(running -> running.seen(subject, result.status(), changes));
        leader(subject, result.status().leader());
        restarts(subject, result, now);
        gate(subject, ClosedGate.of(result, now), now);
        result.attempt().ifPresent(attempt -> tried(subject, attempt, result));
        Optional<ClosedGate> unexplained = closed.filter(gate -> rollout.isEmpty());
        boolean healthy = health.servers(subject, result, this::isRestarting, unexplained, now);
        health.obstacles(subject, result.status(), closed, healthy, now);
        if (result.decision().isDone()) {
            awaited = Optional.empty();
            rollout.map(running -> running.summary(now))
                    .ifPresent(summary -> tell(to -> to.rolloutDone(subject, summary)));
            rollout = Optional.empty();
            restarts.clear();
        }
        conditions(subject, result.status());
    }

    private void tell(Consumer<ProgressListener> change) {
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
                tell(to -> to.rolloutRetargeted(subject));
            }
        } else if (!result.decision().isDone() && (changed || changesSomething(result))) {
            Instant began = result.attempt().map(Attempt::began).orElse(now);
            rollout = Optional.of(new OngoingRollout(began));
            boolean found = first && result.status().wasBootstrapped();
            tell(to -> to.rolloutBegan(subject, began, found));
        }
    }

    private static boolean changesSomething(ReconcileCycle.Result result) {
        boolean acts = result.attempt()
                .filter(attempt -> attempt.step().kind() != StepKind.RunningSanityTest)
                .isPresent();
        // A change of the membership leaves no server outdated
        boolean waits =
                result.decision().closedGate().filter(OF_CHANGES::contains).isPresent();
        return acts || waits || result.status().outdated() > 0;
    }

    private void leader(Subject subject, Integer now) {
        if (now != null) {
            if (leader != null && !leader.equals(now)) {
                rollout.ifPresent(OngoingRollout::leaderChanged);
                tell(to -> to.leaderChanged(subject, now));
            }
            leader = now;
        }
    }

    private void restarts(Subject subject, ReconcileCycle.Result result, Instant now) {
        for (Member member : result.observed().members()) {
            Restart restart = restarts.get(member.id());
            if (restart != null) {
                for (RestartPhase phase : restart.phases(member)) {
                    boolean isNew = reached(subject, member.id(), phase, now);
                    if (isNew && phase == RestartPhase.SERVING) {
                        Duration took = Duration.between(restart.began(), now);
                        tell(to -> to.memberBack(
                                subject, member.id(), member.server().describe(), took));
                    }
                }
            }
        }
    }

    private boolean reached(Subject subject, int member, RestartPhase phase, Instant now) {
        Restart restart = restarts.get(member);
        boolean isNew = restart.reach(phase);
        if (isNew) {
            Duration took = Duration.between(restart.began(), now);
            tell(to -> to.restartReached(subject, member, phase, took));
        }
        return isNew;
    }

    /** A sanity test passed: the restarts before it are over. */
    private void proven(Subject subject, Instant now) {
        List.copyOf(restarts.keySet()).stream()
                .filter(member -> restarts.get(member).has(RestartPhase.READY))
                .forEach(member -> {
                    reached(subject, member, RestartPhase.PROVEN, now);
                    restarts.remove(member);
                });
    }

    private void gate(Subject subject, Optional<ClosedGate> now, Instant at) {
        if (now.isPresent() && closed.filter(now.get()::isAs).isPresent()) {
            return;
        }
        Optional<ClosedGate> before = closed;
        closed = now;
        if (now.isPresent()) {
            tell(to -> to.gateClosed(subject, now.get(), before));
            now.filter(gate -> !gate.stalled() && DECISIONS.contains(gate.gate()))
                    .ifPresent(gate -> awaits(subject, gate));
        } else {
            before.ifPresent(
                    opened -> tell(to -> to.gateOpened(subject, opened, Duration.between(opened.since(), at))));
        }
    }

    /** A member that goes down and comes back closes other gates in between, and the decision that is awaited stays the same. */
    private void awaits(Subject subject, ClosedGate gate) {
        Optional<String> decision = Optional.of(gate.gate() + ": " + gate.reason());
        if (!decision.equals(awaited)) {
            awaited = decision;
            tell(to -> to.decisionAwaited(subject, gate));
        }
    }

    private void tried(Subject subject, Attempt attempt, ReconcileCycle.Result result) {
        boolean applied = attempt.outcome().isApplied();
        Tried now = new Tried(attempt.step().describe(), attempt.outcome().getClass());
        if (applied || lastTried.filter(now::equals).isEmpty()) {
            Optional<Member> member = attempt.step()
                    .affectedMember()
                    .flatMap(affected -> result.observed().members().stream()
                            .filter(each -> each.id() == affected)
                            .findFirst());
            Optional<String> role =
                    member.filter(Member::serves).map(each -> each.server().describe());
            tell(to -> to.stepTried(subject, attempt, role));
            if (applied && attempt.step().kind().restartsMember()) {
                member.flatMap(Member::instance).ifPresent(ended -> {
                    int restarted = member.get().id();
                    restarts.put(restarted, new Restart(ended.uid(), attempt.began()));
                    reached(subject, restarted, RestartPhase.ASKED, attempt.ended());
                });
                rollout.ifPresent(OngoingRollout::restarted);
                awaited = Optional.empty();
            }
            if (applied && attempt.step().kind() == StepKind.RunningSanityTest) {
                proven(subject, attempt.ended());
            }
        }
        lastTried = Optional.of(now);
    }

    private void conditions(Subject subject, EnsembleStatus status) {
        condition("RemovalPending", status, message -> tell(to -> to.removalWaits(subject, message)));
        condition("BackupFailing", status, message -> tell(to -> to.backupFails(subject, message)));
    }

    /** Reports a condition that is only there while it is true, once for each reason. */
    private void condition(String type, EnsembleStatus status, Consumer<String> report) {
        Optional<Condition> now = status.condition(type);
        String reason = now.map(Condition::reason).orElse("");
        if (now.isPresent() && !reason.equals(reported.get(type))) {
            report.accept(now.get().message());
        }
        reported.put(type, reason);
    }
}
