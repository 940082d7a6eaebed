package dev.ensembled.telemetry.progress;

import dev.ensembled.reconciler.cycle.ReconcileCycle;
import dev.ensembled.reconciler.report.ReportedFinding;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.decision.WaitsFor;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Condition;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.RolloutStatus;
import dev.ensembled.reconciler.spec.model.VitalSign;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Tracks the problems of one ensemble: it is degraded, it is stalled, its change is rejected, its cycles fail, or a
 * vital sign has a finding. Each problem and its recovery are reported independently, so that no problem hides another.
 * Used by one thread at a time.
 */
final class Health {
    /** Longer than an election, and longer than a crashed server needs to return on a cluster with spare capacity. */
    private static final Duration DEGRADED_AFTER = Duration.ofSeconds(30);

    /** Longer than a restart of the API server. */
    private static final Duration FAILING_AFTER = Duration.ofMinutes(1);

    private final Consumer<Consumer<ProgressListener>> changes;
    private final DownMembers members = new DownMembers();
    private final Trouble degraded = new Trouble(DEGRADED_AFTER);
    private final Trouble stalled = new Trouble(Duration.ZERO);
    private final Trouble rejected = new Trouble(Duration.ZERO);
    private final Trouble failing = new Trouble(FAILING_AFTER);

    /** Has entries only for signs that have had a finding, since most ensembles never have one. */
    private final Map<VitalSign, Trouble> signs = new EnumMap<>(VitalSign.class);

    private Optional<Gate> stalledAt = Optional.empty();
    private int down;

    Health(Consumer<Consumer<ProgressListener>> changes) {
        this.changes = changes;
    }

    /** Restores the problems that the previous process left in the stored status. */
    void inherit(EnsembleStatus stored, Instant now) {
        Optional<RolloutStatus> rollout = Optional.ofNullable(stored.rollout());
        Optional<Gate> gate = rollout.map(RolloutStatus::gate).flatMap(Gate::named);
        boolean rejectedByApi = gate.equals(Optional.of(Gate.REFUSED_BY_API)) && !stored.isTrue("Stalled");
        if (rejectedByApi || gate.equals(Optional.of(Gate.CYCLE_FAILED))) {
            failing.inherit(time(rollout.get().since(), now), now);
        } else if (gate.isPresent() && ClosedGate.isStalledForOtherReason(stored)) {
            stalledAt = gate;
            stalled.inherit(now, now);
        }
        rejection(stored).ifPresent(condition -> rejected.inherit(time(condition.lastTransitionTime(), now), now));
        unavailable(stored).ifPresent(condition -> degraded.inherit(time(condition.lastTransitionTime(), now), now));
        for (VitalSign sign : VitalSign.values()) {
            ReportedFinding.of(sign, stored)
                    .ifPresent(finding -> trouble(sign).inherit(time(finding.since(), now), now));
        }
        stored.members().stream()
                .filter(member -> stored.sanityTested() != null && DownMembers.isCommitted(stored, member.id()))
                .filter(member -> !Boolean.TRUE.equals(member.ready()) || "unknown".equals(member.role()))
                .forEach(member -> degraded.inherit(time(member.since(), now), now));
    }

    /**
     * Parses a time from the stored status, which users can edit. Falls back to now if the time is invalid or in the
     * future.
     */
    private static Instant time(String text, Instant now) {
        try {
            return Optional.ofNullable(text)
                    .map(Instant::parse)
                    .filter(now::isAfter)
                    .orElse(now);
        } catch (DateTimeParseException e) {
            return now;
        }
    }

    void specChanged() {
        List.of(degraded, stalled, rejected, failing).forEach(Trouble::specChanged);
        signs.values().forEach(Trouble::specChanged);
    }

    /** Reports when cycles have been failing for a while, and when they recover. */
    void reportCycle(Subject subject, Optional<String> failure, Instant now) {
        if (failing.shouldReport(failure.isPresent() ? Set.of("failure") : Set.of(), now)) {
            changes.accept(listener -> listener.cyclesFail(subject, failure.orElseThrow()));
        }
        failing.checkRecovery(failure.isEmpty(), now)
                .ifPresent(took -> changes.accept(listener -> listener.cyclesSucceed(subject, took)));
    }

    /**
     * Reports degradation and findings, and returns whether the ensemble is healthy.
     *
     * @param unexplained the closed gate, if no rollout explains it
     */
    boolean reportDegradation(
            Subject subject,
            ReconcileCycle.Result result,
            IntPredicate restarting,
            Optional<ClosedGate> unexplained,
            Instant now) {
        List<Integer> ids = members.update(result, restarting, now);
        if (ids.size() != down) {
            down = ids.size();
            changes.accept(listener -> listener.membersDown(subject, ids.size()));
        }
        Map<String, String> causes = new LinkedHashMap<>();
        unavailable(result.status()).ifPresent(condition -> causes.put("leader", condition.message()));
        ids.forEach(id -> causes.put("member " + id, describe(result, id)));
        // Even if all members serve, they may disagree about the leader or the membership, or commit no writes
        unexplained
                .filter(gate -> members.allAreBack() && isAboutServers(gate.gate()))
                .ifPresent(gate -> causes.put("gate", gate.gate() + ": " + gate.reason()));
        if (degraded.shouldReport(causes.keySet(), now)) {
            changes.accept(listener -> listener.degraded(subject, String.join("; ", causes.values())));
        }
        boolean healthy = causes.isEmpty() && members.allAreBack();
        // Stopping an ensemble repairs nothing, so recovery is reported only when the servers are back.
        boolean serves = healthy && !result.status().expectsOutage();
        degraded.checkRecovery(serves, now)
                .ifPresent(took -> changes.accept(listener -> listener.healthyAgain(subject, took)));
        reportFindings(subject, result.status(), serves, now);
        return healthy;
    }

    /** A server that is down cannot be measured, so a finding counts as cleared only while all members serve. */
    private void reportFindings(Subject subject, EnsembleStatus status, boolean allServe, Instant now) {
        for (VitalSign sign : VitalSign.values()) {
            Optional<ReportedFinding> finding = ReportedFinding.of(sign, status);
            if (finding.isEmpty() && !signs.containsKey(sign)) {
                continue;
            }
            Trouble trouble = trouble(sign);
            if (trouble.shouldReport(
                    finding.map(found -> Set.of(found.reason())).orElse(Set.of()), now)) {
                changes.accept(listener -> listener.findingRaised(subject, sign, finding.orElseThrow()));
            }
            trouble.checkRecovery(finding.isEmpty() && allServe, now)
                    .ifPresent(lasted -> changes.accept(listener -> listener.findingCleared(subject, sign, lasted)));
        }
    }

    private Trouble trouble(VitalSign sign) {
        return signs.computeIfAbsent(sign, first -> new Trouble(Duration.ZERO));
    }

    private static boolean isAboutServers(Gate gate) {
        return gate.waitsFor() == WaitsFor.SERVERS && gate != Gate.SETTLE;
    }

    private static String describe(ReconcileCycle.Result result, int id) {
        return "member " + id + " is not healthy"
                + result.status().members().stream()
                        .filter(member -> member.id() == id)
                        .map(member ->
                                " (" + member.role() + (Boolean.TRUE.equals(member.ready()) ? ")" : ", not ready)"))
                        .collect(Collectors.joining());
    }

    /**
     * Reports rejected changes and stalls, both of which require user action.
     *
     * @param healthy whether all members are healthy; needed because a crash-looping member opens its gate at every
     *     restart
     */
    void reportObstacles(
            Subject subject, EnsembleStatus status, Optional<ClosedGate> closed, boolean healthy, Instant now) {
        Optional<Condition> rejection = rejection(status);
        Set<String> rejections = rejection
                .map(condition -> Set.of(condition.reason() + " " + status.observedGeneration()))
                .orElse(Set.of());
        if (rejected.shouldReport(rejections, now)) {
            changes.accept(listener ->
                    listener.changeRejected(subject, rejection.orElseThrow().message()));
        }
        rejected.checkRecovery(rejection.isEmpty(), now)
                .ifPresent(took -> changes.accept(listener -> listener.rejectionEnded(subject, took)));

        Optional<ClosedGate> stall = closed.filter(gate -> ClosedGate.isStalledForOtherReason(status));
        if (stalled.shouldReport(
                stall.map(gate -> Set.of(gate.gate().toString())).orElse(Set.of()), now)) {
            stalledAt = stall.map(ClosedGate::gate);
            changes.accept(listener -> listener.stalled(subject, stall.orElseThrow()));
        }
        if (stalled.checkRecovery(stall.isEmpty() && healthy, now).isPresent()) {
            Gate gate = stalledAt.orElseThrow();
            changes.accept(listener -> listener.resumed(subject, gate));
        }
    }

    private static Optional<Condition> rejection(EnsembleStatus status) {
        return status.condition("ChangeRejected")
                .filter(condition -> condition.status().equals("True"));
    }

    private static Optional<Condition> unavailable(EnsembleStatus status) {
        return status.condition("Available")
                .filter(condition ->
                        condition.status().equals("False") && status.wasBootstrapped() && !status.expectsOutage());
    }
}
