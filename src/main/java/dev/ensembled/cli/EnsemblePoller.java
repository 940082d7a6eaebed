package dev.ensembled.cli;

import dev.ensembled.client.EnsembleResource;
import dev.ensembled.client.Ensembles;
import dev.ensembled.client.TargetException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Polls an ensemble until a condition holds.
 *
 * @param timeout the time after which the ensemble is returned in whatever state it is in
 * @param progress receives a line for each change
 */
record EnsemblePoller(Ensembles ensembles, Duration timeout, Consumer<String> progress) {
    private static final Duration POLL = Duration.ofSeconds(1);

    EnsembleResource until(
            EnsembleResource first, Predicate<EnsembleResource> condition, Function<EnsembleResource, String> line) {
        long deadline = System.nanoTime() + timeout.toNanos();
        EnsembleResource current = first;
        String printed = "";
        while (!condition.test(current) && System.nanoTime() - deadline < 0) {
            String next = line.apply(current);
            if (!next.equals(printed)) {
                progress.accept(next);
                printed = next;
            }
            try {
                Thread.sleep(POLL.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return current;
            }
            try {
                current = ensembles.get(first.id().name());
            } catch (TargetException e) {
                // The API server may be briefly unavailable, as during a control plane upgrade, so retry until the
                // deadline
                if (System.nanoTime() - deadline >= 0) {
                    throw e;
                }
            }
        }
        return current;
    }
}
