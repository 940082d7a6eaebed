package dev.ensembled.reconciler.rollout.repair;

import static java.util.stream.Collectors.joining;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.gate.DriftConflict;
import dev.ensembled.reconciler.rollout.gate.GateCheck;
import dev.ensembled.reconciler.rollout.gate.GateCheck.Closed;
import dev.ensembled.reconciler.rollout.situation.Quorum;
import dev.ensembled.reconciler.rollout.situation.Situation;
import dev.ensembled.reconciler.spec.model.DurationText;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.RolloutStatus;
import dev.ensembled.reconciler.spec.model.Requests;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The gates that require a healthy ensemble: every member is readable, is serving, follows the same leader, still has
 * its data, and has been in that state for the settle period. They must be open before each step on a healthy member,
 * and after the last step. Rule numbers refer to docs/invariants.md.
 */
final class HealthGates {

    /** Order matters: a root cause must be reported before its effects on other members. */
    static final List<GateCheck> BEFORE_SANITY_TEST = List.of(
            new GateCheck(Gate.UNKNOWN_MEMBER, HealthGates::checkAllReadable),
            new GateCheck(Gate.MEMBER_DOWN, HealthGates::checkAllServing),
            new GateCheck(Gate.ONE_LEADER, HealthGates::checkSingleLeader),
            new GateCheck(Gate.CONFIG_VERSION, HealthGates::checkSameMembership),
            new GateCheck(Gate.MEMBER_ROLE, HealthGates::checkRoles),
            new GateCheck(Gate.DATA_BEHIND, HealthGates::checkNoDataLoss));

    static final GateCheck SETTLED = new GateCheck(Gate.SETTLE, HealthGates::checkSettlePeriod);

    static final List<GateCheck> AFTER_SANITY_TEST = List.of(SETTLED, DriftConflict.GATE);

    private HealthGates() {}

    /** Whether all health gates are open, except that a member may be down. */
    static boolean areOpenExceptMemberDown(Situation situation) {
        List<GateCheck> otherGates = BEFORE_SANITY_TEST.stream()
                .filter(gate -> gate.gate() != Gate.MEMBER_DOWN)
                .toList();
        return GateCheck.firstClosed(otherGates, situation).isEmpty();
    }

    /**
     * Rule 1: an unknown member is never healthy. Members that are unresponsive for a known reason are left to the next
     * gate, which reports that reason.
     */
    private static Optional<Closed> checkAllReadable(Situation situation) {
        return situation.expectedMembers().stream()
                .filter(Member::isUnknown)
                .filter(member -> !UnavailableMember.isSilenceExplained(situation, member))
                .findFirst()
                .flatMap(member -> UnavailableMember.of(situation, member));
    }

    /**
     * Rules 2, 5 and 6: no member is down, terminating or syncing, and a member that misses its deadline stalls the
     * ensemble. A member is reported first if its log shows a problem that needs manual repair. Without a leader,
     * members that are not running come next, because the others may only be waiting for them.
     */
    private static Optional<Closed> checkAllServing(Situation situation) {
        boolean isLeaderless = situation.observed().leader().isEmpty();
        return situation.expectedMembers().stream()
                .filter(member -> !member.isHealthy())
                .min(Comparator.comparing((Member member) -> !UnavailableMember.needsRepair(situation, member))
                        .thenComparing(member -> isLeaderless && member.server().isNotServing()))
                .flatMap(member -> UnavailableMember.of(situation, member));
    }

    /** Rule 2: exactly one leader is seen, and all other members follow it. */
    private static Optional<Closed> checkSingleLeader(Situation situation) {
        Observed observed = situation.observed();
        long leaders = observed.members().stream().filter(Member::isLeader).count();
        if (leaders != 1) {
            return Closed.because("expected one leader, found " + leaders);
        }
        Server.Serving leader =
                observed.leader().flatMap(member -> member.server().serving()).orElseThrow();
        long followers = countByRole(situation, Server.Role.FOLLOWER);
        long observers = countByRole(situation, Server.Role.OBSERVER);
        // The leader may count one more observer: a member that is being removed and is not counted here.
        if (leader.syncedFollowers() != followers || leader.syncedObservers() < observers) {
            return Closed.because("the leader reports %d of %d followers and %d of %d observers in sync"
                    .formatted(leader.syncedFollowers(), followers, leader.syncedObservers(), observers));
        }
        return Optional.empty();
    }

    /** Counts voting followers or observers. Excludes members that are being removed but are still following. */
    private static long countByRole(Situation situation, Server.Role role) {
        Set<Integer> voters = situation.quorum().map(Quorum::voters).orElse(Set.of());
        return situation.expectedMembers().stream()
                .filter(member -> role == Server.Role.OBSERVER || voters.contains(member.id()))
                .filter(member -> member.server().isServingAs(role))
                .count();
    }

    /** Rule 2: every server reports the same configuration. */
    private static Optional<Closed> checkSameMembership(Situation situation) {
        List<Membership> memberships = situation.expectedMembers().stream()
                .flatMap(member -> member.server().serving().stream())
                .map(Server.Serving::membership)
                .distinct()
                .toList();
        return memberships.size() == 1
                ? Optional.empty()
                : Closed.because("the members report " + memberships.size()
                        + " different committed configurations; expected one. Versions: "
                        + memberships.stream()
                                .map(membership -> Long.toHexString(membership.version()))
                                .distinct()
                                .collect(joining(", ")));
    }

    /**
     * Rule 5: each member's role matches the committed configuration. A role change takes a while to apply. Learners
     * that have not joined yet are ignored, because ZooKeeper 3.9.5 reports them as followers even though they cannot
     * vote.
     */
    private static Optional<Closed> checkRoles(Situation situation) {
        Optional<Membership> committedMembership = situation.membership();
        return situation.expectedMembers().stream()
                .filter(member -> committedMembership
                        .filter(members -> members.contains(member.id()))
                        .isPresent())
                .filter(member -> member.server()
                        .serving()
                        .filter(report ->
                                isVoter(committedMembership, member) == (report.role() == Server.Role.OBSERVER))
                        .isPresent())
                .findFirst()
                .flatMap(member -> reportWrongRole(situation, member, isVoter(committedMembership, member)));
    }

    private static boolean isVoter(Optional<Membership> committedMembership, Member member) {
        return committedMembership
                .filter(members -> members.voters().contains(member.id()))
                .isPresent();
    }

    private static Optional<Closed> reportWrongRole(Situation situation, Member member, boolean shouldVote) {
        String reason = "member " + member.id() + " reports the role "
                + member.server().statusRole() + "; expected " + (shouldVote ? "a voter" : "an observer")
                + " according to the committed configuration";
        RolloutStatus rolloutStatus = situation.observed().status().rollout();
        boolean isSameGate = rolloutStatus != null
                && Gate.MEMBER_ROLE.toString().equals(rolloutStatus.gate())
                && rolloutStatus.since() != null;
        Instant since = isSameGate ? Instant.parse(rolloutStatus.since()) : situation.now();
        Instant deadline = since.plus(situation.desired().spec().rollout().progressDeadline());
        return situation.now().isBefore(deadline)
                ? Closed.until(deadline, reason)
                : Closed.stalled(reason + ". The role has not changed within the progress deadline ("
                        + situation
                                .desired()
                                .spec()
                                .rollout()
                                .progressDeadline()
                                .toSeconds()
                        + "s). Restart the server by hand: delete its pod");
    }

    /** Rule 5: no member is behind the last zxid that it acknowledged. */
    private static Optional<Closed> checkNoDataLoss(Situation situation) {
        if (situation.desired().requests().acceptsLoss(situation.desired().generation())) {
            return Optional.empty();
        }
        for (Member member : situation.expectedMembers()) {
            long recordedZxid = acknowledgedZxid(situation, member.id());
            long currentZxid =
                    member.server().serving().map(Server.Serving::zxid).orElse(Long.MAX_VALUE);
            if (Long.compareUnsigned(currentZxid, recordedZxid) < 0) {
                return Closed.stalled(
                        "member %d had zxid 0x%x and now has 0x%x: acknowledged writes are lost. Do not restart"
                                        .formatted(member.id(), recordedZxid, currentZxid)
                                + " any member before its data is recovered. If no other copy exists, accept the loss: "
                                + Requests.command(
                                        situation.desired().id(),
                                        "accept-data-loss",
                                        Long.toString(situation.desired().generation())));
            }
        }
        return Optional.empty();
    }

    private static long acknowledgedZxid(Situation situation, int member) {
        return situation.observed().status().members().stream()
                .filter(status -> status.id() == member)
                .mapToLong(MemberStatus::zxidOrZero)
                .findFirst()
                .orElse(0);
    }

    /** Rule 5: the ensemble has been healthy for the settle period. */
    private static Optional<Closed> checkSettlePeriod(Situation situation) {
        Duration settle = situation.desired().spec().rollout().settle();
        Instant latestHealthyTime = situation.expectedMembers().stream()
                .map(member -> healthySince(member, situation.now()))
                .max(Instant::compareTo)
                .orElse(Instant.MIN);
        Instant settleEnd = latestHealthyTime.equals(Instant.MIN) ? latestHealthyTime : latestHealthyTime.plus(settle);
        return situation.now().isBefore(settleEnd)
                ? Closed.until(
                        settleEnd,
                        "all members healthy since " + latestHealthyTime.truncatedTo(ChronoUnit.SECONDS)
                                + "; waiting for the settle period (" + DurationText.format(settle) + ")")
                : Optional.empty();
    }

    /**
     * Returns when the member became both ready and serving. The readiness timestamp comes from the node's clock, and
     * is ignored if clock skew puts it in the future. Otherwise a clock that is an hour ahead would block the rollout
     * for an hour.
     */
    private static Instant healthySince(Member member, Instant now) {
        Instant readySince = member.instance()
                .map(Instance::since)
                .filter(since -> !since.isAfter(now))
                .orElse(Instant.MIN);
        Instant servingSince =
                member.server().serving().map(Server.Serving::since).orElse(Instant.MIN);
        return readySince.isAfter(servingSince) ? readySince : servingSince;
    }
}
