package dev.ensembled.reconciler.forecast;

import dev.ensembled.reconciler.cycle.ReconcileCycle;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Revision;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.lifecycle.Stop;
import dev.ensembled.reconciler.rollout.situation.Situation;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Predicts what the rollout of a spec would do. It runs the real reconcile cycle against a model in which every step
 * succeeds, until the spec is rolled out, is rejected, or waits for something other than time. A forecast has no side
 * effects, and cannot predict a step that the real rollout would not choose.
 *
 * @param steps in the order in which they are taken
 */
public record Forecast(List<ForecastStep> steps, Ending ending) {
    /** Far more cycles than a rollout of the largest ensemble takes. */
    private static final int MAX_CYCLES = 10_000;

    public Forecast {
        steps = List.copyOf(steps);
    }

    /**
     * Returns the forecast for a spec.
     *
     * @param accepted the spec as if it were accepted, with the last reported status
     * @param observed an observation that was made against that spec
     * @param desiredRevision the revision that instances get once that spec's objects are applied
     */
    public static Forecast of(StoredEnsemble accepted, Observed observed, Revision desiredRevision, Instant now) {
        return of(accepted, observed, desiredRevision, now, UnaryOperator.identity());
    }

    /**
     * Returns the observation as if the given restarting members were serving again. Otherwise a forecast would stop at
     * once to wait for them.
     *
     * @param restarted the ids of the members
     */
    public static Observed assumingReturn(
            StoredEnsemble accepted, Observed observed, Revision desiredRevision, Set<Integer> restarted, Instant now) {
        Desired desired = Desired.of(accepted);
        Observed result = observed;
        for (int member : restarted) {
            result = new StepEffect(result, desired, desiredRevision, now).restarted(member);
        }
        return result;
    }

    /** Returns a forecast with altered step effects. Tests use this to show that a wrong model is detected. */
    static Forecast of(
            StoredEnsemble accepted,
            Observed observed,
            Revision desiredRevision,
            Instant now,
            UnaryOperator<Observed> changedEffect) {
        ForecastClock clock = new ForecastClock(now);
        ForecastRecorder recorder = new ForecastRecorder(clock);
        Situation situation = Situation.of(Desired.of(accepted), observed.withStatus(accepted.status()), now);
        Optional<Decision> refusal = situation.refusal();
        if (refusal.isPresent()) {
            // Repairs continue while a spec is rejected, but the only step that the push itself would cause is a start.
            Stop.starting(situation).ifPresent(start -> start.accept(recorder.at(observed)));
            return new Forecast(
                    recorder.steps(), new Ending.Refused(refusal.get().reason()));
        }
        ForecastPlatform platform = new ForecastPlatform(observed, desiredRevision, clock, changedEffect);
        ReconcileCycle cycle =
                new ReconcileCycle(new ForecastStore(accepted), platform, platform, new ForecastBackups(clock), clock);
        for (int cycles = 0; cycles < MAX_CYCLES; cycles++) {
            ReconcileCycle.Result result = cycle.run(accepted.id()).orElseThrow();
            Optional<Ending> ending = result.decision().accept(recorder.at(result.observed()));
            if (ending.isPresent()) {
                return new Forecast(recorder.steps(), ending.get());
            }
        }
        throw new IllegalStateException("the forecast of " + accepted.id() + " does not end after " + MAX_CYCLES
                + " cycles; the last step is "
                + recorder.steps().get(recorder.steps().size() - 1).step().describe());
    }
}
