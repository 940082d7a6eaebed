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
 * The steps from the committed membership to the wanted one, one member at a time (docs/invariants.md, rule 8). Called
 * only while all members are healthy, so that every member of both memberships serves; and not while the leader may
 * refuse the request because of its credentials, if the restart that repairs this can come first.
 *
 * <ol>
 *   <li>Votes are counted by plain majority again, if groups are no longer wanted.
 *   <li>Learners join, in the role that they are wanted in; voters first.
 *   <li>Observers that are wanted as voters are promoted; if the current voters would be no quorum of the next ones,
 *       the observers are removed and join again as voters.
 *   <li>Voters that are wanted as observers are demoted, then members that are no longer wanted are removed: the
 *       highest id first, and the leader last. The leader is not removed while it leads: it is demoted first, upon
 *       which ZooKeeper hands the leadership to a follower that is in sync.
 *   <li>Groups and weights follow, once the members are the wanted ones.
 *   <li>The client port without TLS is opened again, if it is closed and no longer should be; {@link #closePlainPort} closes it.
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

    /** Returns the next change, or the gate that holds it; empty if the membership is the wanted one. */
    public static Optional<Decision> next(Situation situation) {
        Optional<Member> leader = situation.observed().leader();
        Optional<Membership> committed = situation.membership();
        if (leader.isEmpty() || committed.isEmpty() || restartsComeFirst(situation)) {
            return Optional.empty();
        }
        return new Reconfiguration(situation, committed.get(), leader.get().id()).next();
    }

    /**
     * Returns the step by which a learner joins; empty if there is none, or if something else has to come first. It does not wait for restarts that
     * are not released, or are rejected.
     */
    public static Optional<Decision> join(Situation situation) {
        Optional<Member> leader = situation.observed().leader();
        Optional<Membership> committed = situation.membership();
        boolean restartsFollow =
                situation.isReleased() && Rejection.stalling(situation).isEmpty();
        boolean waits = situation.plan().hasServersOfFormerOwner() || (restartsFollow && restartsComeFirst(situation));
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
     * Restarts come first unless they would wait without end: neither of two voters can be restarted, and no member can
     * be while a server that was removed from the membership and is down uses up what the budget allows. Then the
     * leader is asked, since it may know the previous password.
     *
     * <p>Restarts always come first while servers of a former owner remain. With {@code reconfigEnabled=false}, a leader refuses a
     * reconfiguration, and a follower ignores it: it would count the votes of the next election by the former membership, and two leaders
     * could be elected.
     */
    private static boolean restartsComeFirst(Situation situation) {
        Plan plan = situation.plan();
        return plan.hasServersOfFormerOwner()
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
     * Closes the client port without TLS, if clients have to use TLS. Called after all restarts: then each server has the port with TLS.
     * The port's address is part of the committed membership, so one reconfiguration moves it to loopback on all servers. Existing
     * connections stay, which is why clients are counted before.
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
     * ZooKeeper requires that a quorum of the new voters follows before it makes them voters, and an observer does not
     * follow. A server that is no member does, so where this is required, as beside a single voter, the observer is
     * removed first and joins then.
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

    /** The next leader could be a member that has to be removed as well, and the leader would change once more. */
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
     * A member that handed off for its restart is restarted before it is promoted again, unless the restart has to wait for people: until
     * then, the ensemble would tolerate fewer failures.
     */
    private boolean waitsForItsRestart(int id) {
        return restartAfterHandOff(id)
                .filter(member -> situation.isReleased())
                .filter(member -> GateCheck.firstClosed(DisruptionGates.ofPeople(member), situation)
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
     * A voter that returns after it lost its data must not wait for a window: until then, the ensemble tolerates fewer failures. Of two
     * such voters, only the second one changes that.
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
