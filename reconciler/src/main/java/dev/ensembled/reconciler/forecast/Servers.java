package dev.ensembled.reconciler.forecast;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.observed.Server.Role;
import dev.ensembled.reconciler.observed.Server.Serving;
import dev.ensembled.reconciler.plan.EffectiveState;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Models what servers report after a successful election or sync. All servers have the same data, so the voter with the
 * highest id is elected, as in ZooKeeper's FastLeaderElection. A leader that remains a voter remains the leader.
 */
record Servers(Desired desired, Instant now) {

    /**
     * Returns the members after the given server has started and synced with the leader.
     *
     * @param before the members before the server was stopped, from which its zxid and data size are taken
     */
    List<Member> start(List<Member> members, int started, Membership committed, List<Member> before) {
        long zxid = before.stream()
                .flatMap(member -> member.server().serving().stream())
                .mapToLong(Serving::zxid)
                .max()
                .orElse(0);
        long dataBytes = before.stream()
                .flatMap(member -> member.server().serving().stream())
                .mapToLong(Serving::dataBytes)
                .max()
                .orElse(0);
        List<Member> running = members.stream()
                .map(member -> member.id() == started ? serving(member, newServer(committed, zxid, dataBytes)) : member)
                .toList();
        return elected(running, committed);
    }

    /** Returns the members after all bootstrap members have started with empty databases. */
    List<Member> bootstrap(List<Member> members, Membership first) {
        List<Member> running = members.stream()
                .map(member -> first.has(member.id()) ? ready(serving(member, newServer(first, 0, 0))) : member)
                .toList();
        return elected(running, first.committedAs(1));
    }

    /** Returns the members after they have started with the data and version that they had when they were stopped. */
    List<Member> resume(List<Member> members, Membership committed, EnsembleStatus last) {
        long zxid = last.members().stream()
                .mapToLong(MemberStatus::zxidOrZero)
                .max()
                .orElse(0);
        String version = Objects.requireNonNullElse(
                last.memory().version(), desired.spec().version());
        List<Member> running = members.stream()
                .map(member -> committed.has(member.id()) && member.instance().isPresent()
                        ? ready(serving(member, newServer(committed, zxid, 0, version)))
                        : member)
                .toList();
        return elected(running, committed);
    }

    /** Returns the members after the serving ones have switched to this membership and elected a leader. */
    List<Member> elected(List<Member> members, Membership committed) {
        Set<Integer> running =
                members.stream().filter(Member::serves).map(Member::id).collect(Collectors.toUnmodifiableSet());
        Optional<Integer> leader = members.stream()
                .filter(Member::leads)
                .map(Member::id)
                .filter(committed.voters()::contains)
                .findFirst()
                .or(() -> running.stream().filter(committed.voters()::contains).max(Integer::compare));
        return members.stream()
                .map(member -> member.server()
                        .serving()
                        .map(serving -> serving(
                                member, inRole(serving, role(member.id(), leader, committed), committed, running)))
                        .orElse(member))
                .toList();
    }

    /** ZooKeeper 3.9 reports a learner that is not a member as a follower. */
    private static Role role(int id, Optional<Integer> leader, Membership committed) {
        if (leader.filter(leads -> leads == id).isPresent()) {
            return Role.LEADER;
        }
        return committed.observers().contains(id) ? Role.OBSERVER : Role.FOLLOWER;
    }

    private Serving inRole(Serving before, Role role, Membership committed, Set<Integer> running) {
        boolean leads = role == Role.LEADER;
        int voters = (int) running.stream().filter(committed.voters()::contains).count();
        int observers =
                (int) running.stream().filter(committed.observers()::contains).count();
        return new Serving(
                role,
                before.zxid(),
                committed,
                leads ? voters - 1 : 0,
                leads ? observers : 0,
                leads ? running.size() - 1 : 0,
                before.dataBytes(),
                before.role() == role ? before.since() : now,
                before.version(),
                before.settings());
    }

    private Serving newServer(Membership committed, long zxid, long dataBytes) {
        return newServer(committed, zxid, dataBytes, desired.spec().version());
    }

    private Serving newServer(Membership committed, long zxid, long dataBytes, String version) {
        return new Serving(
                Role.FOLLOWER,
                zxid,
                committed,
                0,
                0,
                0,
                dataBytes,
                now,
                EffectiveState.numbers(version).orElse(version),
                Map.of());
    }

    private static Member serving(Member member, Server server) {
        return new Member(member.id(), member.instance(), server, member.clientAddress());
    }

    private Member ready(Member member) {
        return new Member(
                member.id(),
                member.instance().map(instance -> instance.toBuilder()
                        .phase(Instance.Phase.RUNNING)
                        .ready(true, now)
                        .build()),
                member.server(),
                member.clientAddress());
    }
}
