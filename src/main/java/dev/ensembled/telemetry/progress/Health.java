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
 * What is wrong with one ensemble. These facts are reported independently, each with its all-clear, so that none hides another: it is
 * degraded, it is stalled, its change is rejected, its cycles fail, a vital sign has a finding. Used by one thread at a time.
 */
final class Health {
    /** Longer than an election takes, and a server needs to come back after a crash on a cluster that has room for it. */
    private static final Duration DEGRADED_AFTER = Duration.ofSeconds(30);

    /** Longer than a restart of the API server takes. */
    private static final Duration FAILING_AFTER = Duration.ofMinutes(1);

    private final Consumer<Consumer<ProgressListener>> changes;
    private final DownMembers members = new DownMembers();
    private final Trouble degraded = new Trouble(DEGRADED_AFTER);
    private final Trouble stalled = new Trouble(Duration.ZERO);
    private final Trouble rejected = new Trouble(Duration.ZERO);
    private final Trouble failing = new Trouble(FAILING_AFTER);

    /** Only the signs that have had a finding, since most ensembles never have one. */
    private final Map<VitalSign, Trouble> signs = new EnumMap<>(VitalSign.class);

    private Optional<Gate> stalledAt = Optional.empty();
    private int down;

    Health(Consumer<Consumer<ProgressListener>> changes) {
        this.changes = changes;
    }

    /** Takes over the trouble in the status that the process before this one reported last. */
    void inherit(EnsembleStatus stored, Instant now) {
        Optional<RolloutStatus> rollout = Optional.ofNullable(stored.rollout());
        Optional<Gate> gate = rollout.map(RolloutStatus::gate).flatMap(Gate::named);
        boolean refused = gate.equals(Optional.of(Gate.REFUSED_BY_API)) && !stored.isTrue("Stalled");
        if (refused || gate.equals(Optional.of(Gate.CYCLE_FAILED))) {
            failing.inherit(time(rollout.get().since(), now), now);
        } else if (gate.isPresent() && ClosedGate.stallsBesideARejection(stored)) {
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

    /** A time of the stored status, which people can edit; never in the future. */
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

    /** A cycle ended; with a failure, if there is one. */
    void cycle(Subject subject, Optional<String> failure, Instant now) {
        if (failing.isNews(failure.isPresent() ? Set.of("failure") : Set.of(), now)) {
            changes.accept(to -> to.cyclesFail(subject, failure.orElseThrow()));
        }
        failing.ends(failure.isEmpty(), now).ifPresent(took -> changes.accept(to -> to.cyclesSucceed(subject, took)));
    }

    /**
     * Reports the findings and whether the ensemble is degraded, and returns whether it is healthy.
     *
     * @param unexplained the closed gate, if no rollout explains it
     */
    boolean servers(
            Subject subject,
            ReconcileCycle.Result result,
            IntPredicate restarting,
            Optional<ClosedGate> unexplained,
            Instant now) {
        List<Integer> ids = members.seen(result, restarting, now);
        if (ids.size() != down) {
            down = ids.size();
            changes.accept(to -> to.membersDown(subject, ids.size()));
        }
        Map<String, String> causes = new LinkedHashMap<>();
        unavailable(result.status()).ifPresent(condition -> causes.put("leader", condition.message()));
        ids.forEach(id -> causes.put("member " + id, describe(result, id)));
        // All members may serve, and still disagree about the leader or the membership, or commit no write
        unexplained
                .filter(gate -> members.allAreBack() && isAboutServers(gate.gate()))
                .ifPresent(gate -> causes.put("gate", gate.gate() + ": " + gate.reason()));
        if (degraded.isNews(causes.keySet(), now)) {
            changes.accept(to -> to.degraded(subject, String.join("; ", causes.values())));
        }
        boolean healthy = causes.isEmpty() && members.allAreBack();
        // A stop repairs nothing, so the all-clear waits until the servers are back.
        boolean serves = healthy && !result.status().expectsOutage();
        degraded.ends(serves, now).ifPresent(took -> changes.accept(to -> to.healthyAgain(subject, took)));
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
            if (trouble.isNews(finding.map(found -> Set.of(found.reason())).orElse(Set.of()), now)) {
                changes.accept(to -> to.findingRaised(subject, sign, finding.orElseThrow()));
            }
            trouble.ends(finding.isEmpty() && allServe, now)
                    .ifPresent(lasted -> changes.accept(to -> to.findingCleared(subject, sign, lasted)));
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
     * Reports what waits for a person.
     *
     * @param healthy whether all members are: the gate of a member that crashes opens with each of its restarts
     */
    void obstacles(Subject subject, EnsembleStatus status, Optional<ClosedGate> closed, boolean healthy, Instant now) {
        Optional<Condition> rejection = rejection(status);
        Set<String> rejections = rejection
                .map(condition -> Set.of(condition.reason() + " " + status.observedGeneration()))
                .orElse(Set.of());
        if (rejected.isNews(rejections, now)) {
            changes.accept(
                    to -> to.changeRejected(subject, rejection.orElseThrow().message()));
        }
        rejected.ends(rejection.isEmpty(), now)
                .ifPresent(took -> changes.accept(to -> to.rejectionEnded(subject, took)));

        Optional<ClosedGate> stall = closed.filter(gate -> ClosedGate.stallsBesideARejection(status));
        if (stalled.isNews(stall.map(gate -> Set.of(gate.gate().toString())).orElse(Set.of()), now)) {
            stalledAt = stall.map(ClosedGate::gate);
            changes.accept(to -> to.stalled(subject, stall.orElseThrow()));
        }
        if (stalled.ends(stall.isEmpty() && healthy, now).isPresent()) {
            Gate gate = stalledAt.orElseThrow();
            changes.accept(to -> to.resumed(subject, gate));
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
