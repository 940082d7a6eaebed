package dev.ensembled.driver;

import dev.ensembled.reconciler.cycle.ReconcileCycle;
import dev.ensembled.reconciler.rollout.decision.Gate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What the driver knows about one ensemble, for the health checks, the status page and the terminal.
 *
 * @param result of the last successful cycle, if the cycles after it failed with the status that reports this; empty as long as nothing
 *     is known of the ensemble
 * @param failure why the cycles after it failed; empty if the last one succeeded
 * @param since when the cycles began to fail, or when the result was obtained
 * @param ended when the last cycle ended, successful or not
 * @param succeeded when the last successful cycle ended; empty before the first one
 * @param took how long the last cycle took, successful or not
 * @param heldSince since when the gate that holds the ensemble has been closed; empty if none does
 */
public record ReconcileResult(
        Optional<ReconcileCycle.Result> result,
        Optional<String> failure,
        Instant since,
        Instant ended,
        Optional<Instant> succeeded,
        Duration took,
        Optional<Instant> heldSince) {

    /** The first result of an ensemble, of a successful cycle that ended now. */
    public static ReconcileResult of(ReconcileCycle.Result result, Instant now, Duration took) {
        return of(Optional.empty(), result, now, took);
    }

    /** The result of a successful cycle that ended now, after another result. */
    static ReconcileResult of(
            Optional<ReconcileResult> before, ReconcileCycle.Result result, Instant now, Duration took) {
        Optional<Gate> gate = result.decision().closedGate();
        Optional<Instant> heldSince = gate.map(closed -> before.filter(latest -> latest.heldBy(closed))
                .flatMap(ReconcileResult::heldSince)
                .orElse(now));
        return new ReconcileResult(Optional.of(result), Optional.empty(), now, now, Optional.of(now), took, heldSince);
    }

    private boolean heldBy(Gate gate) {
        return result.flatMap(last -> last.decision().closedGate())
                .filter(gate::equals)
                .isPresent();
    }

    /** Returns why the cycles fail, unless the status of the result says it: this replica follows, or could not read the store. */
    public Optional<String> unreportedFailure() {
        return failure.filter(why ->
                result.filter(last -> last.decision().reason().equals(why)).isEmpty());
    }

    /**
     * The result of a cycle that failed now, after another result or as the first one.
     *
     * @param known of the ensemble
     */
    public static ReconcileResult failed(
            Optional<ReconcileResult> before,
            Optional<ReconcileCycle.Result> known,
            String failure,
            Instant now,
            Duration took) {
        Instant since = before.filter(latest -> latest.failure().isPresent())
                .map(ReconcileResult::since)
                .orElse(now);
        return new ReconcileResult(
                known,
                Optional.of(failure),
                since,
                now,
                before.flatMap(ReconcileResult::succeeded),
                took,
                before.flatMap(ReconcileResult::heldSince));
    }
}
