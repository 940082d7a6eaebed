package dev.ensembled.reconciler.rollout;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.rollout.change.Change;
import dev.ensembled.reconciler.rollout.change.Release;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.lifecycle.DueBackup;
import dev.ensembled.reconciler.rollout.lifecycle.Restoration;
import dev.ensembled.reconciler.rollout.lifecycle.Rollback;
import dev.ensembled.reconciler.rollout.lifecycle.Stop;
import dev.ensembled.reconciler.rollout.repair.MissingPods;
import dev.ensembled.reconciler.rollout.repair.Repair;
import dev.ensembled.reconciler.rollout.situation.Bootstrap;
import dev.ensembled.reconciler.rollout.situation.Rejection;
import dev.ensembled.reconciler.rollout.situation.Situation;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides the next safe step for an ensemble, from one observation of it. Pure: the same observation gives the same decision. Rules are
 * those of docs/invariants.md.
 *
 * <ol>
 *   <li>Create the {@linkplain MissingPods pods that the StatefulSet controller does not create}.
 *   <li>Prepare the {@linkplain Rollback rollback} that a person asks for, or cancel a restore.
 *   <li>{@linkplain Stop Stop} all servers, keep them stopped, or let them start again.
 *   <li>Record that the ensemble is about to be {@linkplain Bootstrap bootstrapped}, or {@linkplain Restoration restored}, while nothing of it
 *       exists.
 *   <li>Take a step of a {@linkplain Change#prepare change} that stops no server, such as the {@linkplain Release release} of a fix. A step that was
 *       rejected is passed over (rule 13).
 *   <li>While a backup is being {@linkplain Restoration restored}, do nothing else.
 *   <li>{@linkplain Repair Repair} the ensemble until it is at full strength, and a sanity test has shown that.
 *   <li>Take the next step of the {@linkplain Change change} that the spec asks for. Done, if there is none.
 * </ol>
 *
 * <p>{@linkplain DueBackup Backups} are decided beside these steps.
 */
public final class Rollout {
    private Rollout() {}

    /** Returns the decision for this observation at this time. */
    public static Decision next(Desired desired, Observed observed, Instant now) {
        return next(Situation.of(desired, observed, now));
    }

    public static Decision next(Situation situation) {
        Decision decision = MissingPods.next(situation)
                .or(() -> Rollback.next(situation))
                .or(() -> Restoration.cancelled(situation))
                .or(() -> Stop.next(situation, Change::prepare))
                .or(() -> begin(situation))
                .or(() -> Change.prepare(situation))
                .or(() -> Restoration.next(situation))
                .or(() -> Repair.next(situation))
                .orElseGet(() -> Change.next(situation));
        return Rejection.of(situation, decision).orElse(decision);
    }

    private static Optional<Decision> begin(Situation situation) {
        if (situation.refusal().isEmpty()) {
            return Restoration.begin(situation).or(() -> recordBootstrap(situation));
        }
        // An ensemble that has never served has nothing to repair.
        boolean hasServed = situation.observed().status().wasBootstrapped()
                || !situation.serving().isEmpty();
        return hasServed ? Optional.empty() : situation.refusal();
    }

    private static Optional<Decision> recordBootstrap(Situation situation) {
        boolean doesNotExist = !situation.isBootstrapped()
                && !Restoration.isBegun(situation)
                && !Bootstrap.isRecorded(situation.observed().status());
        return doesNotExist
                ? Optional.of(Bootstrap.begin(situation, "the ensemble does not exist yet"))
                : Optional.empty();
    }
}
