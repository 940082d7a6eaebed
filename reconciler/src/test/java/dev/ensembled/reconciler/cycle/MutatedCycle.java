package dev.ensembled.reconciler.cycle;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.rollout.decision.Decision;
import java.time.Clock;
import java.time.Instant;

/** A reconcile cycle that uses a mutated rollout. */
public final class MutatedCycle {
    private MutatedCycle() {}

    /** Replaces the rollout's decision. */
    @FunctionalInterface
    public interface Decider {
        Decision next(Desired desired, Observed observed, Instant now);
    }

    public static ReconcileCycle of(
            EnsembleStore store,
            Platform platform,
            SanityTest sanityTest,
            BackupJobs backups,
            Clock clock,
            Decider decider) {
        return new ReconcileCycle(store, platform, sanityTest, backups, clock, decider::next);
    }
}
