package dev.ensembled.cli.terminal;

import dev.ensembled.reconciler.cycle.ReconcileCycle;
import dev.ensembled.reconciler.observed.Instance.Disk;
import dev.ensembled.reconciler.observed.Instance.Phase;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.rollout.decision.WaitsFor;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Knows which ensembles have not served yet since the view began. Their servers are down and cannot be read, as expected: to
 * name that would look like a failure. What a person must repair is shown at once. Thread-safe.
 */
final class FirstStart {
    private final Set<EnsembleId> served = new HashSet<>();

    /** Whether all that is to be said of an ensemble is that its servers start. */
    synchronized boolean isOf(EnsembleId id, ReconcileCycle.Result result) {
        List<Member> members = result.observed().members();
        if (result.decision().isDone()
                || (!members.isEmpty() && members.stream().allMatch(Member::serves))) {
            served.add(id);
        }
        return !served.contains(id)
                && !result.status().isTrue("Stalled")
                && result.decision()
                        .closedGate()
                        .filter(gate -> gate.waitsFor() != WaitsFor.SERVERS)
                        .isEmpty()
                && members.stream().noneMatch(FirstStart::crashed);
    }

    /** Forgets all ensembles but these: one that is made anew starts again. */
    synchronized void retain(Collection<EnsembleId> ids) {
        served.retainAll(ids);
    }

    private static boolean crashed(Member member) {
        return member.instance()
                .filter(instance -> instance.phase() == Phase.CRASHED)
                .filter(instance -> instance.disk() == Disk.FINE || instance.disk() == Disk.CORRUPT)
                .isPresent();
    }
}
