package dev.ensembled.driver;

import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.ReconcileCycle;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.WaitsFor;
import java.time.Duration;
import java.time.Instant;

/**
 * How soon an ensemble is reconciled again when no change of it is reported. Servers change their roles without a
 * notification, so they are polled often while a step waits for them, and rarely otherwise. The longer the same gate is
 * closed, the less often: its opening is noticed late by at most a twentieth of the time that it was closed.
 *
 * @param rolling while a gate waits for servers
 * @param blocked while a gate waits for controllers, or a person must act
 * @param settled when there is nothing to do until a person acts or a scheduled time is reached
 */
public record RequeuePolicy(Duration rolling, Duration blocked, Duration settled) {

    /** Seconds for what is slow; a quarter of a second for what would prolong a rollout. */
    public static final RequeuePolicy DEFAULT =
            new RequeuePolicy(Duration.ofMillis(250), Duration.ofSeconds(2), Duration.ofSeconds(15));

    private static final int PART_OF_A_WAIT = 20;
    private static final Duration PER_SETTLED_ENSEMBLE = Duration.ofMillis(100);

    /** This policy for a fleet: many settled ensembles are polled less often each, so that they do not keep the process busy. */
    RequeuePolicy inFleetOf(int ensembles) {
        return new RequeuePolicy(rolling, blocked, longer(settled, PER_SETTLED_ENSEMBLE.multipliedBy(ensembles)));
    }

    /** How soon a replica that follows looks again: the one that leads reports what it changes. */
    Duration following(ReconcileCycle.Result result) {
        return result.status().isTrue("Ready") ? settled : blocked;
    }

    /**
     * Returns the time until the next cycle.
     *
     * @param held how long the same gate has been closed; zero if none is
     */
    Duration after(ReconcileCycle.Result result, Duration held, Instant now) {
        Duration proportional = held.dividedBy(PART_OF_A_WAIT);
        return result.decision().accept(new Decision.Visitor<>() {
            @Override
            public Duration visit(Decision.Act act) {
                return afterStep(result);
            }

            @Override
            public Duration visit(Decision.Wait wait) {
                return during(wait, proportional, now);
            }

            @Override
            public Duration visit(Decision.Stalled stalled) {
                return atMostSettled(longer(blocked, proportional));
            }

            @Override
            public Duration visit(Decision.Done done) {
                return settled;
            }

            @Override
            public Duration visit(Decision.Refused refused) {
                return blocked;
            }
        });
    }

    private Duration during(Decision.Wait wait, Duration proportional, Instant now) {
        Duration open = wait.until()
                .map(until -> Duration.between(now, until).plusMillis(1))
                .filter(left -> !left.isNegative())
                .orElse(settled);
        Duration usual = atMostSettled(longer(usual(wait.gate().waitsFor()), proportional));
        return open.compareTo(usual) < 0 ? open : usual;
    }

    private Duration atMostSettled(Duration time) {
        return time.compareTo(settled) < 0 ? time : settled;
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? other : one;
    }

    private Duration usual(WaitsFor waitsFor) {
        return switch (waitsFor) {
            case SERVERS -> rolling;
            case CONTROLLERS -> blocked;
            case PEOPLE -> settled;
        };
    }

    private Duration afterStep(ReconcileCycle.Result result) {
        return result.outcome()
                .map(outcome -> outcome.accept(new Outcome.Visitor<Duration>() {
                    @Override
                    public Duration visit(Outcome.Applied applied) {
                        return Duration.ZERO;
                    }

                    /** The next cycle passes over a rejected step, and may have a repair to make. */
                    @Override
                    public Duration visit(Outcome.Blocked refusal) {
                        return refusal.rejection().isPresent() ? Duration.ZERO : blocked;
                    }

                    /**
                     * Each failed test has cost two sessions: once a person must act, it is retried only at the settled
                     * interval.
                     */
                    @Override
                    public Duration visit(Outcome.SanityTestFailed failure) {
                        return result.stalled() ? settled : blocked;
                    }

                    @Override
                    public Duration visit(Outcome.Stale stale) {
                        return Duration.ZERO;
                    }
                }))
                .orElse(Duration.ZERO);
    }
}
