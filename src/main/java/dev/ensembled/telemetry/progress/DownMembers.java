package dev.ensembled.telemetry.progress;

import dev.ensembled.reconciler.cycle.ReconcileCycle;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Tracks which members of one ensemble are down, based only on observations and regardless of closed gates. A member
 * that is starting, joining or restarting on purpose counts as down only after its progress deadline. Used by one
 * thread at a time.
 */
final class DownMembers {
    /** The unhealthy members, each with the time from which it counts as down. */
    private Map<Integer, Instant> unhealthy = Map.of();

    /**
     * Records a result, and returns the ids of the members that are down.
     *
     * @param restarting tests whether a step restarted a member that has not been ready since
     */
    List<Integer> update(ReconcileCycle.Result result, IntPredicate restarting, Instant now) {
        EnsembleStatus status = result.status();
        Instant deadline = now.plus(result.ensemble().spec().rollout().progressDeadline());
        Map<Integer, Instant> next = new TreeMap<>();
        for (Member member : result.observed().members()) {
            int id = member.id();
            if (member.isHealthy() || !status.wasBootstrapped() || status.isTrue(EnsembleStatus.STOPPED)) {
                continue;
            }
            if (unhealthy.containsKey(id)) {
                next.put(id, unhealthy.get(id));
            } else if (isCommitted(status, id)) {
                next.put(id, restarting.test(id) || status.sanityTested() == null ? deadline : now);
            } else if (isJoining(result, member)) {
                next.put(id, deadline);
            }
        }
        unhealthy = next;
        return unhealthy.keySet().stream()
                .filter(id -> !now.isBefore(unhealthy.get(id)))
                .toList();
    }

    /** Whether no member is unhealthy, counting planned restarts too. */
    boolean allAreBack() {
        return unhealthy.isEmpty();
    }

    static boolean isCommitted(EnsembleStatus status, int member) {
        return status.voters().contains(member) || status.observers().contains(member);
    }

    /**
     * False for a member that a blocked scale-up has not created yet, and for a member that a scale-down has removed.
     */
    private static boolean isJoining(ReconcileCycle.Result result, Member member) {
        return member.instance().isPresent()
                && Desired.of(result.ensemble()).members().stream().anyMatch(slot -> slot.id() == member.id());
    }
}
