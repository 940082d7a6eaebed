package dev.ensembled.reconciler.rollout.membership;

import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.plan.Plan;
import dev.ensembled.reconciler.plan.Plan.OutdatedMember;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.EnsembleStep;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.decision.MembershipChange;
import dev.ensembled.reconciler.rollout.gate.DisruptionGates;
import dev.ensembled.reconciler.rollout.gate.GateCheck;
import dev.ensembled.reconciler.rollout.situation.Quorum;
import dev.ensembled.reconciler.rollout.situation.Rejection;
import dev.ensembled.reconciler.rollout.situation.Situation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Moves the committed membership toward the desired membership, one member at a time (docs/invariants.md, rule 8). It
 * runs only while all members are healthy, so every member of both memberships serves. If the leader may reject the
 * request because of its credentials, the restart that fixes them comes first where possible.
 *
 * <ol>
 * <li>If the spec no longer has groups, votes are counted by plain majority again.
 * <li>Learners join in their desired role, voters first.
 * <li>Observers that should vote are promoted. If the current voters would not be a quorum of the new voters, the
 *     observers are removed and rejoin as voters.
 * <li>Voters that should observe are demoted, and then surplus members are removed: the highest id first, and the
 *     leader last. The leader is demoted before its removal, so that ZooKeeper hands the leadership to a follower that
 *     is in sync.
 * <li>Groups and weights are applied once the members match the spec.
 * <li>The plaintext client port is reopened if the spec no longer requires TLS; {@link #closePlainPort} closes it.
 * </ol>
 */
public final class Reconfiguration {
    private final Situation situation;
    private final Membership committed;
    private final Membership wanted;
    private final int leader;
    private final SyncedFollowers following;

    private Reconfiguration(Situation situation, Membership committed, int leader) {
        this.situation = situation;
        this.committed = committed;
        this.wanted = situation.desired().membership();
        this.leader = leader;
        this.following = new SyncedFollowers(situation, leader);
    }

    /** Returns the next change, or the gate that holds it; empty if the membership is the desired one. */
    public static Optional<Decision> next(Situation situation) {
        Optional<Member> leader = situation.observed().leader();
        Optional<Membership> committed = situation.membership();
        if (leader.isEmpty() || committed.isEmpty() || restartsComeFirst(situation)) {
            return Optional.empty();
        }
        return new Reconfiguration(situation, committed.get(), leader.get().id()).next();
    }

    /**
     * Returns the step that adds a learner; empty if there is none, or if a different step must come first. A join does
     * not wait for restarts that are unreleased or rejected.
     */
    public static Optional<Decision> join(Situation situation) {
        Optional<Member> leader = situation.observed().leader();
        Optional<Membership> committed = situation.membership();
        boolean restartsFollow =
                situation.isReleased() && Rejection.stalling(situation).isEmpty();
        boolean waits =
                situation.plan().hasServersFromPreviousOwner() || (restartsFollow && restartsComeFirst(situation));
        if (leader.isEmpty() || committed.isEmpty() || waits) {
            return Optional.empty();
        }
        Reconfiguration steps =
                new Reconfiguration(situation, committed.get(), leader.get().id());
        boolean groupsGoFirst = situation.refusal().isEmpty()
                && steps.removeGroups().flatMap(Decision::act).isPresent();
        return steps.join().filter(join -> join.act().isPresent() && !groupsGoFirst);
    }

    /**
     * Restarts come first unless they would wait forever. That happens with two voters, and while a removed server that
     * is down uses up the PDB. The request is then sent anyway, because the leader may know the previous password.
     *
     * <p>Restarts always come first while servers of a previous owner remain. With {@code reconfigEnabled=false}, a
     * leader rejects a reconfiguration and a follower ignores it. That follower would count votes by the old
     * membership, and two leaders could be elected.
     */
    private static boolean restartsComeFirst(Situation situation) {
        Plan plan = situation.plan();
        return plan.hasServersFromPreviousOwner()
                || (plan.leaderHasOtherCredentials()
                        && plan.restarts().stream()
                                .allMatch(outdated -> DisruptionGates.hasQuorumWithout(situation, outdated.member()))
                        && situation.observed().members().stream()
                                .allMatch(member -> member.instance().isEmpty() || member.isHealthy()));
    }

    /** Makes the leader hand off by becoming an observer; the next reconfiguration makes it a voter again. */
    public static Decision handOff(Situation situation, Member leader) {
        Membership committed = situation.membership().orElseThrow();
        return new Reconfiguration(situation, committed, leader.id())
                .gated(MembershipChange.DEMOTE, leader.id(), committed.with(leader.id(), false));
    }

    /**
     * Closes the plaintext client port if clients must use TLS. This runs after all restarts, when every server has the
     * TLS port. The port's address is part of the committed membership, so one reconfiguration moves it to loopback on
     * all servers. Existing connections stay open, so clients are counted beforehand.
     */
    public static Optional<Decision> closePlainPort(Situation situation) {
        Optional<Member> leader = situation.observed().leader();
        Optional<Membership> committed = situation.membership();
        return leader.isEmpty()
                        || committed.isEmpty()
                        || !situation.desired().spec().tls().requiredForClients()
                        || committed.get().tlsOnly().containsAll(committed.get().ids())
                ? Optional.empty()
                : Optional.of(new Reconfiguration(
                                situation, committed.get(), leader.get().id())
                        .gated(
                                MembershipChange.CLOSE_PLAIN_PORT,
                                0,
                                committed.get().withTlsOnly(committed.get().ids())));
    }

    private Optional<Decision> next() {
        return removeGroups()
                .or(() -> join())
                .or(() -> promote())
                .or(() -> demote())
                .or(() -> remove())
                .or(() -> changeWeights())
                .or(() -> openPlainPort());
    }

    private Optional<Decision> openPlainPort() {
        return committed.tlsOnly().isEmpty() || situation.desired().spec().tls().requiredForClients()
                ? Optional.empty()
                : Optional.of(gated(MembershipChange.OPEN_PLAIN_PORT, 0, committed.withTlsOnly(Set.of())));
    }

    private Optional<Decision> removeGroups() {
        return committed.groups().isEmpty() || !wanted.groups().isEmpty()
                ? Optional.empty()
                : Optional.of(gated(MembershipChange.CHANGE_WEIGHTS, 0, committed.counting(Map.of(), Map.of())));
    }

    private Optional<Decision> join() {
        return wanted.ids().stream()
                .filter(id -> !committed.has(id))
                .filter(id -> serves(id))
                .min(Comparator.comparing((Integer id) -> !wanted.voters().contains(id))
                        .thenComparing(Comparator.naturalOrder()))
                .map(id -> gated(MembershipChange.JOIN, id, grouped(committed.with(id, votes(id)))));
    }

    private Optional<Decision> promote() {
        return committed.observers().stream()
                .sorted()
                .filter(id -> votes(id) && !waitsForItsRestart(id))
                .findFirst()
                .map(id -> promotion(id, grouped(committed.with(id, true))));
    }

    /**
     * ZooKeeper requires a quorum of the new voters to follow the leader before it commits the change. An observer does
     * not count as following, but a non-member does. So where necessary, as with a single voter, the observer is
     * removed first and then rejoins.
     */
    private Decision promotion(int id, Membership to) {
        return Quorum.of(to).isFormedBy(following.members())
                ? gated(MembershipChange.PROMOTE, id, to)
                : gated(MembershipChange.REMOVE, id, committed.without(id));
    }

    private Optional<Decision> demote() {
        return leaderLast(committed.voters().stream()
                        .filter(id -> wanted.observers().contains(id)))
                .filter(id -> id != leader || !othersLeave())
                .map(id -> gated(MembershipChange.DEMOTE, id, committed.with(id, false)));
    }

    /** The next leader could also be due for removal, which would cause one more leader change. */
    private boolean othersLeave() {
        return committed.ids().stream().anyMatch(id -> id != leader && !wanted.has(id));
    }

    private Optional<Decision> remove() {
        return leaderLast(committed.ids().stream().filter(id -> !wanted.has(id)))
                .map(id -> id == leader
                        ? gated(MembershipChange.DEMOTE, id, committed.with(id, false))
                        : gated(MembershipChange.REMOVE, id, committed.without(id)));
    }

    private Optional<Decision> changeWeights() {
        boolean sameMembers = committed.voters().equals(wanted.voters())
                && committed.observers().equals(wanted.observers());
        return !sameMembers || committed.sameAs(wanted)
                ? Optional.empty()
                : Optional.of(gated(
                        MembershipChange.CHANGE_WEIGHTS, 0, committed.counting(wanted.groups(), wanted.weights())));
    }

    private Optional<Integer> leaderLast(Stream<Integer> members) {
        return members.min(Comparator.comparing((Integer id) -> id == leader).thenComparing(Comparator.reverseOrder()));
    }

    /**
     * A member that handed off the leadership is restarted before it is promoted again. If that restart waits for a
     * user, the member is promoted first, because the ensemble tolerates fewer failures meanwhile.
     */
    private boolean waitsForItsRestart(int id) {
        return restartAfterHandOff(id)
                .filter(member -> situation.isReleased())
                .filter(member -> GateCheck.firstClosed(DisruptionGates.userControlled(member), situation)
                        .isEmpty())
                .isPresent();
    }

    private Optional<Member> restartAfterHandOff(int id) {
        return situation.plan().restarts().stream()
                .map(OutdatedMember::member)
                .filter(member -> member.id() == id
                        && situation.desired().spec().rollout().handOffLeader())
                .findFirst();
    }

    private boolean votes(int id) {
        return wanted.voters().contains(id);
    }

    private boolean serves(int id) {
        return situation.observed().members().stream().anyMatch(member -> member.id() == id && member.serves());
    }

    /** Where votes are counted by groups, every voter has to be in a group. */
    private Membership grouped(Membership next) {
        if (committed.groups().isEmpty()) {
            return next;
        }
        Map<Integer, Integer> groups = new TreeMap<>(wanted.groups());
        groups.putAll(committed.groups());
        Map<Integer, Integer> weights = new TreeMap<>(wanted.weights());
        weights.putAll(committed.weights());
        groups.keySet().retainAll(next.voters());
        weights.keySet().retainAll(next.voters());
        return next.counting(groups, weights);
    }

    private Decision gated(MembershipChange change, int member, Membership to) {
        List<GateCheck> gates = List.of(
                new GateCheck(
                        Gate.PAUSED,
                        all -> change == MembershipChange.PROMOTE
                                        && to.sameAs(wanted)
                                        && restartAfterHandOff(member).isPresent()
                                ? Optional.empty()
                                : DisruptionGates.notPaused(all)),
                new GateCheck(
                        Gate.WINDOW,
                        all -> restoresTolerance(change, member, to)
                                ? Optional.empty()
                                : DisruptionGates.windowIsOpen(all)),
                new GateCheck(Gate.RECONFIGURATION_QUORUM, all -> following.wouldBeQuorumOf(to)));
        HostPort address = situation.observed().addressOf(leader);
        return GateCheck.firstClosed(gates, situation)
                .orElseGet(() -> new Decision.Act(
                        new EnsembleStep.Reconfigure(change, member, committed, to, address), reason(change, member)));
    }

    /**
     * A voter that returns after losing its data does not wait for a window, because the ensemble tolerates fewer
     * failures until it is back. If two voters return, only the second one restores the tolerance.
     */
    private boolean restoresTolerance(MembershipChange change, int member, Membership to) {
        boolean votesAgain = (change == MembershipChange.JOIN || change == MembershipChange.PROMOTE) && votes(member);
        Membership all = to;
        for (int id : wanted.voters()) {
            all = committed.has(id) || !serves(id) ? all : all.with(id, true);
        }
        return votesAgain && tolerated(grouped(all)) > tolerated(committed);
    }

    private static int tolerated(Membership membership) {
        return Quorum.of(membership).margin(membership.voters());
    }

    private String reason(MembershipChange change, int member) {
        String counts =
                "the committed configuration has " + counts(committed) + "; the spec asks for " + counts(wanted);
        return switch (change) {
            case CHANGE_WEIGHTS -> "the spec changes groups or weights";
            case CLOSE_PLAIN_PORT -> "spec.tls.client.required is true";
            case OPEN_PLAIN_PORT -> "spec.tls.client.required is false";
            case DEMOTE ->
                member == leader ? "it leads, and another voter has to lead before it leaves; " + counts : counts;
            case JOIN, REMOVE, PROMOTE -> counts;
        };
    }

    private static String counts(Membership membership) {
        return "voters: " + membership.voters().size() + ", observers: "
                + membership.observers().size();
    }
}
