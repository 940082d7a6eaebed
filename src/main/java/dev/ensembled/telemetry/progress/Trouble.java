package dev.ensembled.telemetry.progress;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when one kind of trouble of an ensemble is reported, and when its all-clear. Each cause is reported once until the all-clear.
 * Trouble that returns soon after an all-clear flaps, as in a crash loop, and its next all-clear waits until it has stayed away. Used by
 * one thread at a time.
 */
final class Trouble {
    /** As long as a container must run before the kubelet resets its back-off. */
    static final Duration CALM = Duration.ofMinutes(10);

    private final Duration patience;
    private final Map<String, Instant> causes = new HashMap<>();
    private final Set<String> reported = new HashSet<>();
    private Optional<Instant> since = Optional.empty();
    private Optional<Instant> wellSince = Optional.empty();
    private Instant flapsUntil = Instant.MIN;
    private boolean flaps;

    /** Creates trouble whose causes are reported when they have lasted for this time. */
    Trouble(Duration patience) {
        this.patience = patience;
    }

    /** Takes over trouble that the stored status shows: the process that reported it cannot send the all-clear any more. */
    void inherit(Instant began, Instant now) {
        if (!now.isBefore(began.plus(patience))) {
            since = Optional.of(since.filter(began::isAfter).orElse(began));
        }
    }

    /** Records the causes that are present now, and returns whether one of them is to be reported. */
    boolean isNews(Set<String> present, Instant now) {
        causes.keySet().retainAll(present);
        boolean news = false;
        for (String cause : present) {
            Instant began = causes.computeIfAbsent(cause, first -> now);
            if (!now.isBefore(began.plus(patience)) && reported.add(cause)) {
                flaps |= now.isBefore(flapsUntil);
                since = since.or(() -> Optional.of(began));
                news = true;
            }
        }
        return news;
    }

    /** Records whether all is well now; returns how long the trouble lasted if its all-clear is due. */
    Optional<Duration> ends(boolean well, Instant now) {
        wellSince = well ? wellSince.or(() -> Optional.of(now)) : Optional.empty();
        Optional<Duration> lasted = wellSince
                .filter(end -> !flaps || !now.isBefore(end.plus(CALM)))
                .flatMap(end -> since.map(began -> Duration.between(began, end)));
        if (lasted.isPresent()) {
            since = Optional.empty();
            reported.clear();
            flaps = false;
            flapsUntil = now.plus(CALM);
        }
        return lasted;
    }

    /** Another spec was accepted. It may be the fix, whose all-clear must not wait. */
    void specChanged() {
        flaps = false;
        flapsUntil = Instant.MIN;
    }
}
