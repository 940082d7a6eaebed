package dev.ensembled.telemetry.progress;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when to report one kind of problem of an ensemble, and when to report its recovery. Each cause is reported
 * once until the recovery. A problem that returns soon after a recovery is flapping, as in a crash loop, and its next
 * recovery is reported only after a quiet period. Used by one thread at a time.
 */
final class Trouble {
    /** The quiet period. It equals the time that a container must run before the kubelet resets its back-off. */
    static final Duration QUIET_PERIOD = Duration.ofMinutes(10);

    private final Duration gracePeriod;
    private final Map<String, Instant> causes = new HashMap<>();
    private final Set<String> reported = new HashSet<>();
    private Optional<Instant> since = Optional.empty();
    private Optional<Instant> healthySince = Optional.empty();
    private Instant flapsUntil = Instant.MIN;
    private boolean flapping;

    /** Creates a tracker that reports a cause once it has lasted for the grace period. */
    Trouble(Duration gracePeriod) {
        this.gracePeriod = gracePeriod;
    }

    /**
     * Takes over a problem from the stored status, because the process that reported it can no longer report its
     * recovery.
     */
    void inherit(Instant began, Instant now) {
        if (!now.isBefore(began.plus(gracePeriod))) {
            since = Optional.of(since.filter(began::isAfter).orElse(began));
        }
    }

    /** Records the current causes, and returns whether any of them is due to be reported. */
    boolean shouldReport(Set<String> present, Instant now) {
        causes.keySet().retainAll(present);
        boolean due = false;
        for (String cause : present) {
            Instant began = causes.computeIfAbsent(cause, first -> now);
            if (!now.isBefore(began.plus(gracePeriod)) && reported.add(cause)) {
                flapping |= now.isBefore(flapsUntil);
                since = since.or(() -> Optional.of(began));
                due = true;
            }
        }
        return due;
    }

    /** Records whether the problem is absent, and returns how long it lasted if its recovery is due to be reported. */
    Optional<Duration> checkRecovery(boolean healthy, Instant now) {
        healthySince = healthy ? healthySince.or(() -> Optional.of(now)) : Optional.empty();
        Optional<Duration> lasted = healthySince
                .filter(end -> !flapping || !now.isBefore(end.plus(QUIET_PERIOD)))
                .flatMap(end -> since.map(began -> Duration.between(began, end)));
        if (lasted.isPresent()) {
            since = Optional.empty();
            reported.clear();
            flapping = false;
            flapsUntil = now.plus(QUIET_PERIOD);
        }
        return lasted;
    }

    /** Resets flap detection. The new spec may be the fix, and the recovery should then be reported immediately. */
    void specChanged() {
        flapping = false;
        flapsUntil = Instant.MIN;
    }
}
