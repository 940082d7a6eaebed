package dev.ensembled.reconciler.report;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Volume;
import dev.ensembled.reconciler.observed.Volume.Origin;
import dev.ensembled.reconciler.rollout.change.Rebalancing;
import dev.ensembled.reconciler.rollout.change.Release;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.decision.WaitsFor;
import dev.ensembled.reconciler.rollout.lifecycle.Stop;
import dev.ensembled.reconciler.rollout.situation.Situation;
import dev.ensembled.reconciler.spec.model.BackupStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Memory;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.RolloutStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.VolumeSizes;
import dev.ensembled.reconciler.spec.model.Requests;
import dev.ensembled.reconciler.spec.model.RollbackRequest;
import dev.ensembled.reconciler.vitals.Examination;
import dev.ensembled.reconciler.vitals.Trends;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Derives the status of an ensemble from one observation and one decision. Unchanged facts keep their timestamps, so
 * the status equals the previous one if nothing has changed.
 */
public final class StatusReport {
    private final EnsembleStatus before;
    private final Desired desired;
    private final Observed observed;
    private final Decision decision;
    private final Situation situation;
    private final Examination examination;
    private final String now;

    private StatusReport(
            EnsembleStatus before, Desired desired, Observed observed, Decision decision, Trends trends, Instant now) {
        this.before = before;
        this.desired = desired;
        this.observed = observed;
        this.decision = decision;
        this.situation = Situation.of(desired, observed, now);
        this.examination = new Examination(desired.spec(), observed.withStatus(before), trends, now);
        this.now = time(now);
    }

    /**
     * Returns the status to report.
     *
     * @param before the last reported status
     * @param desired the desired state on which the decision was made
     * @param source the source from which the spec was accepted; empty if it is not from one of ensembled's Git sources
     */
    public static EnsembleStatus of(
            EnsembleStatus before,
            Desired desired,
            Observed observed,
            Decision decision,
            Optional<SourceStatus> source,
            Trends trends,
            Instant now) {
        return new StatusReport(before, desired, observed, decision, trends, now)
                .status(desired.generation(), source.orElse(null));
    }

    /** Returns the status for a single observation, without trends. */
    public static EnsembleStatus of(
            EnsembleStatus before,
            Desired desired,
            Observed observed,
            Decision decision,
            Optional<SourceStatus> source,
            Instant now) {
        return of(before, desired, observed, decision, source, Trends.NONE, now);
    }

    /**
     * Returns the status of an ensemble that could not be observed or acted on. The last reported facts are kept.
     *
     * @param decision a decision to wait or to stall
     */
    public static EnsembleStatus unobserved(
            EnsembleStatus before, long generation, Optional<SourceStatus> source, Decision decision, Instant now) {
        String time = time(now);
        return before.with(
                generation,
                new Conditions(before.conditions(), generation, time).unobserved(decision),
                closed(before, decision.closedGate().orElseThrow(), decision.reason(), time),
                source.orElse(null));
    }

    /** Returns the status of an ensemble whose stored spec is invalid. */
    public static EnsembleStatus invalid(EnsembleStatus before, long generation, String violations, Instant now) {
        String time = time(now);
        return before.with(
                generation,
                new Conditions(before.conditions(), generation, time).invalid(violations),
                closed(before, Gate.REFUSED, violations, time),
                before.source());
    }

    private static RolloutStatus closed(EnsembleStatus before, Gate gate, String reason, String now) {
        return rollout(before.rollout(), null, gate.toString(), reason, now, before.outdated());
    }

    private static String time(Instant now) {
        return now.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private EnsembleStatus status(long generation, SourceStatus source) {
        Optional<Membership> newest =
                Membership.newest(observed.members().stream().map(Member::server));
        return new EnsembleStatus(
                generation,
                new Conditions(before.conditions(), generation, now)
                        .of(
                                situation,
                                decision,
                                examination,
                                Optional.ofNullable(source),
                                Optional.ofNullable(desired.spec().backup()),
                                Optional.ofNullable(backup()).orElse(BackupStatus.NONE)),
                observed.leader().map(Member::id).orElse(null),
                newest.map(membership -> Long.toHexString(membership.version())).orElse(before.configVersion()),
                newest.map(membership -> membership.voters().stream().sorted().toList())
                        .orElse(before.voters()),
                newest.map(membership ->
                                membership.observers().stream().sorted().toList())
                        .orElse(before.observers()),
                bootstrapped(),
                observed.members().stream()
                        .map(member -> MemberReport.of(member, before, situation, now))
                        .toList(),
                rollout(),
                before.sanityTested(),
                Rebalancing.remember(situation, decision, Release.remember(situation, memory().withChroots(chroots()))),
                before.driftRepairs(),
                volumes(),
                backup(),
                source,
                observed.connection().orElse(before.connection()));
    }

    /** A chroot that is removed from the spec is forgotten, so that it is created again if it is added back. */
    private List<String> chroots() {
        return before.memory().chroots().stream()
                .filter(desired.spec().chroots()::contains)
                .toList();
    }

    private BackupStatus backup() {
        return situation.desired().spec().backup() == null
                ? null
                : observed.backups().status().orElse(before.backup());
    }

    /** Considers only members that have an instance, because the file system of a leftover PVC does not expand. */
    private VolumeSizes volumes() {
        Optional<String> data = smallestCapacity(false);
        VolumeSizes reported = before.volumes();
        return data.isEmpty()
                ? reported
                : new VolumeSizes(data.get(), smallestCapacity(true).orElse(null));
    }

    private Optional<String> smallestCapacity(boolean logVolumes) {
        Set<Integer> instances = observed.instances();
        return observed.volumes().stream()
                .filter(volume -> volume.isLogVolume() == logVolumes && volume.capacityBytes() > 0)
                .filter(volume -> instances.contains(volume.member()) && volume.origin() != Origin.DELETED)
                .map(Volume::capacityBytes)
                .min(Comparator.naturalOrder())
                .map(StatusReport::quantity);
    }

    private static String quantity(long bytes) {
        long amount = bytes;
        String unit = "";
        for (String larger : List.of("Ki", "Mi", "Gi", "Ti")) {
            if (amount % 1024 != 0) {
                break;
            }
            amount /= 1024;
            unit = larger;
        }
        return amount + unit;
    }

    /** Never reset: from the first moment at which a server serves, clients may have written. */
    private Boolean bootstrapped() {
        boolean serves = observed.members().stream().anyMatch(Member::serves);
        return (serves || before.wasBootstrapped()) ? Boolean.TRUE : before.bootstrapped();
    }

    /**
     * Updates the status memory. When the rollout is done, a reconcile request counts as handled, and the revision
     * counts as tested. A restore request counts as handled while there is a leader: it concerns a past data loss, and
     * must not replace data at the next one.
     */
    private Memory memory() {
        boolean serves =
                observed.leader().isPresent() && before.memory().restoreSource().isEmpty();
        Memory last = desired.requests()
                .restore()
                .filter(request -> serves)
                // Rollbacks and cancellations are marked as handled only by their own steps.
                .filter(request -> !RollbackRequest.isRollbackRequested(request) && !Requests.cancelsRestore(request))
                .map(before.memory()::handledRestore)
                .orElse(before.memory());
        if (!decision.isDone()) {
            return Stop.lastVersion(situation).map(last::running).orElse(last);
        }
        Memory done = desired.requests().reconcileNow().map(last::handled).orElse(last);
        if (before.memory().keepsStopped()) {
            // No server has run the spec that was pushed during the stop.
            return done;
        }
        return observed.target()
                .map(target -> done.sanityTestedAt(target.id()))
                .orElse(done)
                .running(desired.spec().version());
    }

    private RolloutStatus rollout() {
        int outdated = situation.plan().restarts().size();
        return decision.accept(new Decision.Visitor<>() {
            @Override
            public RolloutStatus visit(Decision.Act act) {
                return rollout(act.step().describe(), null, act.reason(), outdated);
            }

            @Override
            public RolloutStatus visit(Decision.Wait wait) {
                return rollout(null, wait.gate().toString(), wait.reason(), outdated);
            }

            @Override
            public RolloutStatus visit(Decision.Stalled stalled) {
                return rollout(null, stalled.gate().toString(), stalled.reason() + waitingRelease(stalled), outdated);
            }

            @Override
            public RolloutStatus visit(Decision.Done done) {
                return rollout(null, null, null, outdated);
            }

            @Override
            public RolloutStatus visit(Decision.Refused refused) {
                return rollout(null, Gate.REFUSED.toString(), refused.reason(), outdated);
            }
        });
    }

    /** Mentions a pushed change that waits for the user, because it may fix a member that failed after the push. */
    private String waitingRelease(Decision.Stalled stalled) {
        return Release.heldBy(situation)
                .filter(gate ->
                        stalled.gate() == Gate.SANITY_TEST || stalled.gate().isAboutMember())
                .filter(gate -> gate.closedGate().orElseThrow().waitsFor() == WaitsFor.PEOPLE)
                .map(gate -> ". A pushed change is not released yet: " + gate.reason())
                .orElse("");
    }

    private RolloutStatus rollout(String step, String gate, String reason, int outdated) {
        return rollout(before.rollout(), step, gate, reason, now, outdated);
    }

    private static RolloutStatus rollout(
            RolloutStatus last, String step, String gate, String reason, String now, int outdated) {
        boolean same = last != null && Objects.equals(step, last.step()) && Objects.equals(gate, last.gate());
        return new RolloutStatus(step, gate, reason, same ? last.since() : now, outdated);
    }

    /** Whether two statuses differ only in their zxids, which change with every client write. */
    public static boolean sameButForZxids(EnsembleStatus a, EnsembleStatus b) {
        return withoutZxids(a).equals(withoutZxids(b));
    }

    private static EnsembleStatus withoutZxids(EnsembleStatus status) {
        List<MemberStatus> members = status.members().stream()
                .map(m -> new MemberStatus(
                        m.id(),
                        m.name(),
                        m.role(),
                        null,
                        m.revision(),
                        m.ready(),
                        m.since(),
                        m.drift(),
                        m.driftOf(),
                        m.node()))
                .toList();
        return status.withMembers(members);
    }
}
