package dev.ensembled.reconciler.cycle;

import dev.ensembled.reconciler.cycle.ReconcileCycle.Attempt;
import dev.ensembled.reconciler.observed.Rejections.Rejected;
import dev.ensembled.reconciler.rollout.decision.Step;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.state.PerEnsemble;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The steps that a platform rejected, so that other steps are taken until they are tried again (docs/invariants.md, rule 13). Kept in memory
 * only: the next daemon tries each of them once more.
 */
final class RejectedSteps {
    private static final Duration FIRST_RETRY = Duration.ofSeconds(2);
    private static final Duration LAST_RETRY = Duration.ofSeconds(15);
    private static final int PART_OF_A_WAIT = 10;

    /** A rejection may be slow, as that of a webhook that times out. The attempts must leave most of the time to repairs. */
    private static final int TIMES_OF_AN_ATTEMPT = 5;

    private record Known(long generation, List<Rejected> steps) {}

    private final PerEnsemble<Known> known;

    RejectedSteps(EnsembleStore store) {
        this.known = store.inMemory().perEnsemble();
    }

    /** Returns the rejected steps; those of a former spec are tried again at once. */
    List<Rejected> of(StoredEnsemble ensemble) {
        Known last = known.get(ensemble.id());
        return last != null && last.generation() == ensemble.generation() ? last.steps() : List.of();
    }

    /** Remembers a step if it was rejected, and forgets it if it was taken. */
    void tried(StoredEnsemble ensemble, Attempt attempt) {
        String step = attempt.step().key();
        Map<String, Rejected> steps = new LinkedHashMap<>();
        of(ensemble).forEach(rejected -> steps.put(rejected.step(), rejected));
        if (attempt.outcome().isApplied()) {
            steps.remove(step);
        }
        attempt.outcome().rejection().ifPresent(rejection -> {
            Instant since = steps.containsKey(step) ? steps.get(step).since() : attempt.ended();
            // Nothing waits for a rebalancing, and a policy against evictions is usually meant to stay.
            Instant retry = step.equals(Step.REBALANCE_KEY)
                    ? attempt.ended().plus(ensemble.spec().rollout().progressDeadline())
                    : retryAt(since, attempt);
            steps.put(
                    step,
                    new Rejected(
                            step,
                            attempt.step().isRequired(),
                            rejection.gate().toString(),
                            rejection.reason(),
                            since,
                            retry));
        });
        known.put(ensemble.id(), new Known(ensemble.generation(), List.copyOf(steps.values())));
    }

    /** Forgets the steps that were due to be tried again at this time, when no step was wanted. */
    void unwanted(StoredEnsemble ensemble, Instant decided) {
        known.put(
                ensemble.id(),
                new Known(
                        ensemble.generation(),
                        of(ensemble).stream()
                                .filter(step -> step.waitsAt(decided))
                                .toList()));
    }

    private static Instant retryAt(Instant since, Attempt attempt) {
        Duration proportional = Collections.min(
                List.of(Duration.between(since, attempt.ended()).dividedBy(PART_OF_A_WAIT), LAST_RETRY));
        Duration afterSlowAttempt =
                Duration.between(attempt.began(), attempt.ended()).multipliedBy(TIMES_OF_AN_ATTEMPT);
        return attempt.ended().plus(Collections.max(List.of(FIRST_RETRY, proportional, afterSlowAttempt)));
    }
}
