package dev.ensembled.kubernetes.observe;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects that a different field manager keeps reverting our repairs. After three repairs within ten minutes, an object
 * is left alone for ten minutes and then repaired again. Each time that repair is reverted too, the pause doubles, up
 * to four hours. The conflict is forgotten once the object has stayed repaired for as long as the last pause.
 *
 * <p>The state is kept in memory only, so a restarted daemon tries again. Thread-safe.
 */
public final class DriftConflict {
    public static final int REPAIRS = 3;
    public static final Duration WINDOW = Duration.ofMinutes(10);
    private static final Duration MAX_PAUSE = Duration.ofHours(4);

    private final Clock clock;
    private final Map<String, Repairs> objects = new HashMap<>();

    public DriftConflict(Clock clock) {
        this.clock = clock;
    }

    private static final class Repairs {
        private final Deque<Instant> times = new ArrayDeque<>();
        private Duration pause = Duration.ZERO;
        private Instant until = Instant.MIN;

        /**
         * Whether this record no longer affects the next repair. Expired records are dropped, because the object may be
         * gone.
         */
        boolean isExpired(Instant now) {
            return !now.isBefore(until.plus(pause))
                    && times.stream().allMatch(repair -> repair.isBefore(now.minus(WINDOW)));
        }
    }

    /** Records that an object was repaired. */
    public synchronized void repaired(String object) {
        Instant now = clock.instant();
        objects.values().removeIf(other -> other.isExpired(now));
        Repairs repairs = objects.computeIfAbsent(object, key -> new Repairs());
        boolean onTrial = !repairs.pause.isZero() && now.isBefore(repairs.until.plus(repairs.pause));
        if (!onTrial) {
            repairs.pause = Duration.ZERO;
        }
        repairs.times.addLast(now);
        repairs.times.removeIf(repair -> repair.isBefore(now.minus(WINDOW)));
        // The first repair after a pause is a trial, and a second repair shows that the trial failed.
        if (repairs.times.size() >= (onTrial ? 2 : REPAIRS)) {
            repairs.pause = repairs.pause.isZero() ? WINDOW : min(repairs.pause.multipliedBy(2), MAX_PAUSE);
            repairs.until = now.plus(repairs.pause);
            repairs.times.clear();
        }
    }

    /** Whether an object must be left alone for now. */
    synchronized boolean isInConflict(String object) {
        Repairs repairs = objects.get(object);
        return repairs != null && clock.instant().isBefore(repairs.until);
    }

    private static Duration min(Duration first, Duration other) {
        return first.compareTo(other) < 0 ? first : other;
    }
}
