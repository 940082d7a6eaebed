package dev.ensembled.reconciler.rollout.membership;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Instance.Disk;
import dev.ensembled.reconciler.observed.Instance.Phase;
import dev.ensembled.reconciler.observed.Instance.Problem;
import dev.ensembled.reconciler.observed.Instance.StartPermit;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.plan.RestartReason;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.MemberStep;
import dev.ensembled.reconciler.rollout.situation.Bootstrap;
import dev.ensembled.reconciler.rollout.situation.Situation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Which servers may start without data of their own (docs/invariants.md, rule 10). A bootstrap member may, as long as
 * no server of the ensemble has ever served; a server that is wanted and is not in the membership may, as a learner. A
 * member of the membership may not: it has to be removed first, since the others count on what it has acknowledged.
 * A permit holds for one instance, once (rule 15).
 */
public final class StartPermits {
    /**
     * An instance that has a start permit, and after this time still refuses its disk, will not start; before, its
     * start script may not have seen the permit yet.
     */
    private static final Duration PERMIT_TIMEOUT = Duration.ofSeconds(30);

    private StartPermits() {}

    public static Optional<Decision> next(Situation situation) {
        return situation.isBootstrapped()
                ? learner(situation).or(() -> restoredMember(situation))
                : bootstrapMember(situation);
    }

    /**
     * Servers whose volumes were restored from another ensemble, if a person says so, and no server of this ensemble has ever served. Those that have
     * data form the ensemble; the others join then.
     */
    private static Optional<Decision> restoredMember(Situation situation) {
        List<Member> wanted = situation.observed().members().stream()
                .filter(member -> situation.isWanted(member.id()))
                .toList();
        boolean allReported = wanted.stream().allMatch(member -> member.instance()
                .filter(instance -> instance.disk() != Disk.FINE || isRestored(instance))
                .isPresent());
        if (situation.desired().requests().restoredFrom().isEmpty()
                || Bootstrap.committed(
                                situation.observed().members(),
                                situation.observed().status())
                        .isPresent()
                || !allReported) {
            return Optional.empty();
        }
        Membership restored = situation.desired().membership();
        for (Member member : wanted) {
            boolean hasData = member.instance()
                    .filter(instance -> instance.disk() == Disk.FOREIGN || isRestored(instance))
                    .isPresent();
            restored = hasData ? restored : restored.without(member.id());
        }
        Membership first = restored;
        return wanted.stream()
                .filter(member -> first.has(member.id()))
                .flatMap(member -> permit(situation, member, StartPermit.RESTORE, first).stream())
                .findFirst();
    }

    /**
     * Returns the instances that carry a permit which must not be used any more: their own has done its work, or they have that of another
     * instance. Backups copy permits, and the start script of older revisions takes any permit that it finds.
     */
    public static List<Instance> spent(Observed observed) {
        Optional<Membership> committed =
                Membership.newest(observed.members().stream().map(Member::server));
        return observed.members().stream()
                .flatMap(member -> member
                        .instance()
                        .filter(Instance::carriesPermit)
                        .filter(instance -> instance.permit().isEmpty() || startsByItself(member, committed))
                        .stream())
                .toList();
    }

    /** A learner needs its permit at each start, until it has seen the membership that lists it. */
    private static boolean startsByItself(Member member, Optional<Membership> committed) {
        return member.server()
                .serving()
                .map(Server.Serving::membership)
                .filter(own -> own.has(member.id())
                        && own.version() == committed.orElseThrow().version())
                .isPresent();
    }

    public static boolean isRestored(Instance instance) {
        return instance.permit().filter(permit -> permit == StartPermit.RESTORE).isPresent();
    }

    private static Optional<Decision> bootstrapMember(Situation situation) {
        Membership bootstrapMembership = Bootstrap.bootstrapMembership(
                situation.desired(), situation.observed().status());
        return situation.observed().members().stream()
                .filter(member -> bootstrapMembership.has(member.id()))
                .flatMap(member -> permit(situation, member, StartPermit.BOOTSTRAP, bootstrapMembership).stream())
                .findFirst();
    }

    private static Optional<Decision> learner(Situation situation) {
        Optional<Membership> committed = situation.membership();
        if (committed.isEmpty() || !situation.hasQuorum()) {
            return Optional.empty();
        }
        return situation.observed().members().stream()
                .filter(member -> situation.isWanted(member.id()))
                .filter(member -> !committed.get().has(member.id()))
                .flatMap(member -> permit(situation, member, StartPermit.JOIN, committed.get()).stream())
                .findFirst();
    }

    private static Optional<Decision> permit(
            Situation situation, Member member, StartPermit kind, Membership membership) {
        Optional<Instance> instance = member.instance()
                .filter(found -> found.phase() != Phase.TERMINATING && found.phase() != Phase.UNKNOWN)
                .filter(found -> !member.serves());
        if (instance.isEmpty()) {
            return Optional.empty();
        }
        if (newInstanceMayStart(kind, instance.get()) && needsNewInstance(situation, instance.get())) {
            return Optional.of(new Decision.Act(
                    new MemberStep.Replace(member.id(), instance.get(), List.of(RestartReason.DISK_REFUSED)),
                    "a new instance of member " + member.id() + " can start at once, and this one cannot"));
        }
        if (instance.get().permit().isEmpty()) {
            return Optional.of(new Decision.Act(
                    new MemberStep.PermitStart(member.id(), instance.get(), kind, membership),
                    switch (kind) {
                        case BOOTSTRAP -> "the ensemble is being bootstrapped";
                        case JOIN -> "member " + member.id() + " joins, and has to sync with the leader first";
                        case RESTORE -> "a user has confirmed that its data was restored for this ensemble";
                    }));
        }
        return Optional.empty();
    }

    /**
     * A learner moves aside what is on its disk. A bootstrap member does not: its data may be the only copy. Of a new instance with restored data, it
     * would not be known for a while that it has data.
     */
    private static boolean newInstanceMayStart(StartPermit kind, Instance instance) {
        return kind == StartPermit.JOIN || instance.disk() == Disk.BLANK;
    }

    /** Whether the platform delays the next start of this instance longer and longer, or its start permit is used up. */
    private static boolean needsNewInstance(Situation situation, Instance instance) {
        boolean permitUsedUp = instance.permit().isPresent()
                && situation.now().isAfter(instance.since().plus(PERMIT_TIMEOUT));
        boolean inBackOff = instance.permit().isEmpty() && instance.problem() == Problem.BACK_OFF;
        return instance.disk() != Disk.FINE && instance.knownNotRunning() && (permitUsedUp || inBackOff);
    }
}
