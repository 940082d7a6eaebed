package dev.ensembled.reconciler.vitals;

import java.time.Duration;
import java.time.Instant;

/**
 * Abnormal readings that follow each other closely. A single one is no reason for an alarm, and a short pause between them does not end the
 * episode.
 *
 * @param count how many events were counted
 * @param worst the highest measured value
 * @param last when the latest event was counted
 */
record Episode(long count, long worst, Instant last) {
    static final Episode NONE = new Episode(0, 0, Instant.EPOCH);

    /** An episode ends after this long without an event. */
    static final Duration QUIET = Duration.ofMinutes(3);

    Episode plus(long events, long value, Instant now) {
        Episode ongoing = at(now);
        return new Episode(ongoing.count + events, Math.max(ongoing.worst, value), now);
    }

    /** Returns this episode, or {@link #NONE} if it has ended. */
    Episode at(Instant now) {
        return now.isBefore(last.plus(QUIET)) ? this : NONE;
    }
}
