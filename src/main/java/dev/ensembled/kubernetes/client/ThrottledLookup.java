package dev.ensembled.kubernetes.client;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Requests to the API server about a pod, for data that is not watched: at most one every ten seconds for a pod that has a
 * problem, and far fewer for all others. Thread-safe.
 */
public final class ThrottledLookup<T> {
    private static final Duration ASKED_AGAIN = Duration.ofSeconds(10);
    private static final Duration FORGOTTEN = Duration.ofMinutes(10);
    /** However many pods there are, the API server gets a few of these requests per second. */
    private static final Duration SHARE_OF_A_POD = Duration.ofMillis(250);

    private final Clock clock;
    private final Optional<Duration> ofAllPods;
    private final Map<String, Answer<T>> answers = new ConcurrentHashMap<>();

    /** Creates a lookup for pods that have a problem. */
    public ThrottledLookup(Clock clock) {
        this.clock = clock;
        this.ofAllPods = Optional.empty();
    }

    /**
     * Creates a lookup for all pods.
     *
     * @param interval after which a pod is asked about again; the first time is a random part of it later, so that the requests are spread
     */
    public ThrottledLookup(Clock clock, Duration interval) {
        this.clock = clock;
        this.ofAllPods = Optional.of(interval);
    }

    private record Answer<T>(Instant asked, Optional<T> answer) {}

    /** Returns a current answer, or one that is not too old. */
    public Optional<T> ask(String uid, Supplier<Optional<T>> question) {
        ofAllPods.ifPresent(spread -> answers.computeIfAbsent(
                uid,
                first -> new Answer<>(
                        clock.instant().minusMillis(Math.floorMod(first.hashCode(), spread.toMillis())),
                        Optional.empty())));
        return ask(uid, question, interval());
    }

    /** Returns an answer that is at most this old. */
    public Optional<T> ask(String uid, Supplier<Optional<T>> question, Duration maxAge) {
        Instant now = clock.instant();
        Answer<T> known = answers.get(uid);
        if (known == null || now.isAfter(known.asked().plus(maxAge))) {
            known = new Answer<>(now, question.get());
            Duration interval = interval();
            answers.values()
                    .removeIf(
                            answer -> now.isAfter(answer.asked().plus(interval).plus(FORGOTTEN)));
            answers.put(uid, known);
        }
        return known.answer();
    }

    /** Returns the last answer, however old it is. */
    public Optional<T> last(String uid) {
        return Optional.ofNullable(answers.get(uid)).flatMap(Answer::answer);
    }

    private Duration interval() {
        Duration share = SHARE_OF_A_POD.multipliedBy(answers.size());
        return ofAllPods
                .map(interval -> interval.compareTo(share) < 0 ? share : interval)
                .orElse(ASKED_AGAIN);
    }
}
