package dev.ensembled.reconciler.rollout.situation;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.ObjectState;
import dev.ensembled.reconciler.observed.ObjectState.State;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.EnsembleStep;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** How many members may be unavailable at once, as the PodDisruptionBudget of the ensemble may say. */
public final class ToleratedDisruptions {
    private ToleratedDisruptions() {}

    /**
     * Returns the number by the committed membership: a spec with more voters may allow more disruptions, which would end the quorum
     * until these voters have joined. One is tolerated even if the quorum needs all voters, so that nodes can be drained; but none while
     * {@linkplain #isAboutToJoin another voter is about to join}, so that the drain of the next node waits for it. While no server reports
     * the membership, the last report counts, which has no groups: then it is one if the spec has groups. There is no limit before a
     * server has voted.
     */
    public static int of(Desired desired, List<Member> members, EnsembleStatus status, Instant now) {
        boolean isReported =
                Membership.newest(members.stream().map(Member::server)).isPresent();
        boolean mayHaveGroups = !desired.membership().groups().isEmpty();
        return Bootstrap.committed(members, status)
                .map(membership -> isReported || !mayHaveGroups
                        ? Math.max(
                                isAboutToJoin(desired, members, membership, status, now) ? 0 : 1,
                                Quorum.of(membership).margin(membership.voters()))
                        : 1)
                .orElse(Integer.MAX_VALUE);
    }

    /**
     * Returns the step that gives the PDB its value; empty if it has it. This is a repair, so it does not wait for a change that is refused or
     * rejected (docs/invariants.md, rule 13).
     */
    public static Optional<Decision> adjustBudget(Situation situation) {
        Observed observed = situation.observed();
        Optional<Integer> present = observed.budgets().stream()
                .flatMap(budget -> budget.ownMaxUnavailable().stream())
                .findFirst();
        List<ObjectState> budget = observed.objects().stream()
                .filter(object -> object.isBudget() && object.state() != State.DRIFT_CONFLICT)
                .toList();
        if (present.isEmpty() || budget.isEmpty()) {
            return Optional.empty();
        }
        int limit = situation.desired().spec().budget().maxUnavailable();
        // The limit of a refused spec is not rolled out. It only decides whether a closed PDB opens again.
        int meanwhile = present.get() > 0 ? present.get() : Math.min(limit, 1);
        int allowed = situation.refusal().isPresent() ? meanwhile : limit;
        int value = Math.min(allowed, situation.tolerated());
        return value == present.get()
                ? Optional.empty()
                : Optional.of(new Decision.Act(
                        new EnsembleStep.Apply(budget, situation.replicas(), value, false),
                        "the membership tolerates " + value + " unavailable members"));
    }

    /**
     * Whether a server is going to be a voter, as after it lost its data, and all others are ready. The budget must be 0 before that server becomes
     * ready, since a drain could otherwise evict a voter before the daemon notices. It is not 0 while a restart may be the repair, because Kubernetes
     * would refuse that eviction: while another server is not ready, after the progress deadline of this one, and while the sanity test fails.
     */
    private static boolean isAboutToJoin(
            Desired desired, List<Member> members, Membership committed, EnsembleStatus status, Instant now) {
        Predicate<Member> joins =
                member -> desired.membership().voters().contains(member.id()) && !committed.has(member.id());
        Instant overdue = now.minus(desired.spec().rollout().progressDeadline());
        Predicate<Member> isOnTime =
                member -> member.instance().orElseThrow().since().isAfter(overdue);
        List<Member> existing =
                members.stream().filter(member -> member.instance().isPresent()).toList();
        return committed.voters().size() > 1
                && status.memory().failedSanityTest() == null
                && existing.stream().anyMatch(joins)
                && existing.stream().allMatch(joins.and(isOnTime).or(Member::isHealthy));
    }
}
