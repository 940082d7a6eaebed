package dev.ensembled.kubernetes.client;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Waits for a write to reach the cache through the watch, which takes milliseconds unless the API server is busy.
 * Reading the objects again would take longer, and would make the API server scan the whole namespace.
 */
public final class WatchDelay {
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final Duration POLL = Duration.ofMillis(5);

    private WatchDelay() {}

    /**
     * Reads the cache until it has caught up.
     *
     * @param caughtUp whether a read contains the last write
     * @return that read; empty if the cache has not caught up within half a second, or the thread is interrupted
     */
    public static <T> Optional<T> await(Supplier<T> cache, Predicate<T> caughtUp) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        T read = cache.get();
        while (!caughtUp.test(read)) {
            if (System.nanoTime() - deadline > 0) {
                return Optional.empty();
            }
            try {
                Thread.sleep(POLL.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            }
            read = cache.get();
        }
        return Optional.of(read);
    }
}
