package dev.ensembled.reconciler.rollout;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.observed.Volume;
import dev.ensembled.reconciler.plan.Plan;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.repair.Evidence;
import dev.ensembled.reconciler.rollout.repair.SanityTesting;
import dev.ensembled.reconciler.rollout.situation.Situation;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Mutation testing helpers. Each disables one rollout rule or distorts the observation, to verify that the tests catch
 * the resulting bug.
 */
public final class MutatedRollout {
    private MutatedRollout() {}

    /** Looks up a gate by name. */
    public static Gate gateNamed(String name) {
        return Arrays.stream(Gate.values())
                .filter(gate -> gate.toString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Makes the next decision, ignoring the given gates. */
    public static Decision withoutGates(Desired desired, Observed observed, Instant now, Set<Gate> gates) {
        return Rollout.next(Situation.of(desired, observed, now).withIgnoredGates(gates));
    }

    /** Makes the next decision using a modified plan. */
    public static Decision withPlan(Desired desired, Observed observed, Instant now, UnaryOperator<Plan> change) {
        Plan plan = change.apply(Plan.of(desired, observed));
        return Rollout.next(Situation.of(desired, observed, plan, now));
    }

    /** Pretends that the last sanity test result is still valid after a membership change. */
    public static Observed sanityTestedInAnyMembership(Desired desired, Observed observed, Instant now) {
        return Situation.of(desired, observed, now).reconfiguredSinceSanityTest()
                ? sanityTested(desired, observed, now)
                : observed;
    }

    /** Pretends that the last sanity test result is still valid after a leader election. */
    public static Observed sanityTestedInAnyEpoch(Desired desired, Observed observed, Instant now) {
        Situation situation = Situation.of(desired, observed, now);
        return situation.lastPassedFingerprint().hasSameServers(situation.fingerprint())
                ? sanityTested(desired, observed, now)
                : observed;
    }

    /** Decides to run the sanity test regardless of its last result. */
    public static Decision runSanityTest(Desired desired, Observed observed, Instant now) {
        return SanityTesting.test(Situation.of(desired, observed, now));
    }

    /** Copies the observation, replacing its status and its {@code mayHaveData} flag. */
    public static Observed withStatus(Observed observed, EnsembleStatus status, boolean mayHaveData) {
        return new Observed(
                observed.objects(),
                observed.revisions(),
                observed.members(),
                observed.budgets(),
                observed.replicas(),
                mayHaveData,
                observed.volumes(),
                observed.certificates(),
                observed.usersRejection(),
                observed.backups(),
                observed.rejections(),
                observed.connection(),
                observed.topology(),
                status);
    }

    /** Pretends that no server is reporting a data transfer. */
    public static Observed withoutTransferProgress(Observed observed) {
        return withInstances(observed, instance -> instance.toBuilder()
                .transferredBytes(Optional.empty())
                .build());
    }

    /** Copies the observation, applying the change to every instance. */
    public static Observed withInstances(Observed observed, UnaryOperator<Instance> change) {
        List<Member> members = observed.members().stream()
                .map(member ->
                        new Member(member.id(), member.instance().map(change), member.server(), member.clientAddress()))
                .toList();
        return observed.withMembers(members);
    }

    /** Pretends that every non-serving member has been in that state for a long time. */
    public static Observed withOldEvidence(Observed observed) {
        List<MemberStatus> members = observed.status().members().stream()
                .map(status -> observed.members().stream()
                        .filter(member -> member.id() == status.id())
                        .filter(member ->
                                !member.isServing() && member.instance().isPresent())
                        .findFirst()
                        .map(member -> sinceEpoch(status, member))
                        .orElse(status))
                .toList();
        return withStatus(observed, observed.status().withMembers(members), observed.mayHaveData());
    }

    private static MemberStatus sinceEpoch(MemberStatus status, Member member) {
        return new MemberStatus(
                status.id(),
                status.name(),
                Evidence.isHung(member) ? MemberStatus.HUNG : member.server().statusRole(),
                status.zxid(),
                status.revision(),
                false,
                Instant.EPOCH.toString(),
                status.drift(),
                status.driftOf(),
                status.node());
    }

    /** Caps the leader's counts of synced followers and observers at the number of servers reporting each role. */
    public static Observed withLeaderCountFromReports(Observed observed) {
        long followers = countReporting(observed, Server.Role.FOLLOWER);
        long observers = countReporting(observed, Server.Role.OBSERVER);
        return withOldEvidence(withServers(
                observed,
                serving -> serving.role() == Server.Role.LEADER
                        ? withSyncedCounts(serving, (int) Math.min(serving.syncedFollowers(), followers), (int)
                                Math.min(serving.syncedObservers(), observers))
                        : serving));
    }

    /** If no leader is visible, pretends that its followers stopped serving long ago. */
    public static Observed withoutLeaderlessFollowers(Observed observed) {
        return observed.leader().isPresent()
                ? observed
                : withOldEvidence(withServers(observed, serving -> new Server.NotServing("looking")));
    }

    private static long countReporting(Observed observed, Server.Role role) {
        return observed.members().stream()
                .filter(member -> member.server()
                        .serving()
                        .filter(serving -> serving.role() == role)
                        .isPresent())
                .count();
    }

    private static Server withSyncedCounts(Server.Serving serving, int followers, int observers) {
        return new Server.Serving(
                serving.role(),
                serving.zxid(),
                serving.membership(),
                followers,
                observers,
                serving.learners(),
                serving.dataBytes(),
                serving.since(),
                serving.version(),
                serving.settings());
    }

    private static Observed withServers(Observed observed, Function<Server.Serving, Server> change) {
        List<Member> members = observed.members().stream()
                .map(member -> new Member(
                        member.id(),
                        member.instance(),
                        member.server().serving().map(change).orElse(member.server()),
                        member.clientAddress()))
                .toList();
        return observed.withMembers(members);
    }

    /** Pretends that no volume has reported an expansion failure. */
    public static Observed withoutVolumeFailures(Observed observed) {
        List<Volume> volumes = observed.volumes().stream()
                .map(volume -> Volume.of(
                        volume.claim(),
                        volume.template(),
                        volume.member(),
                        volume.requestedBytes(),
                        volume.capacityBytes()))
                .toList();
        return observed.withVolumes(volumes);
    }

    /** Pretends that the observed instances have passed the sanity test. */
    public static Observed sanityTested(Desired desired, Observed observed, Instant now) {
        String fingerprint = Situation.of(desired, observed, now).fingerprint().toString();
        return withStatus(observed, observed.status().withSanityTested(fingerprint), observed.mayHaveData());
    }
}
