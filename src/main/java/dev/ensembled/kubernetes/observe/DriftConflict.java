package dev.ensembled.kubernetes.observe;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects that another manager keeps reverting our repairs. An object that was repaired three times within ten minutes is
 * left alone for ten minutes and then repaired again; each time that does not help, it is left alone for twice as long, up
 * to four hours. The conflict is forgotten once the object has stayed repaired for as long as it was left alone. Kept in
 * memory only: after a restart, the daemon may try again. Thread-safe.
 */
public final class DriftConflict {
    public static final int REPAIRS = 3;
    public static final Duration WINDOW = Duration.ofMinutes(10);
    private static final Duration LONGEST = Duration.ofHours(4);

    private final Clock clock;
    private final Map<String, Repairs> objects = new HashMap<>();

    public DriftConflict(Clock clock) {
        this.clock = clock;
    }

    private static final class Repairs {
        private final Deque<Instant> times = new ArrayDeque<>();
        private Duration pause = Duration.ZERO;
        private Instant until = Instant.MIN;

        /** Whether nothing of this affects the next repair; the object may not exist any more. */
        boolean isOver(Instant now) {
            return !now.isBefore(until.plus(pause))
                    && times.stream().allMatch(repair -> repair.isBefore(now.minus(WINDOW)));
        }
    }

    /** Records that an object was repaired. */
    public synchronized void repaired(String object) {
        Instant now = clock.instant();
        objects.values().removeIf(other -> other.isOver(now));
        Repairs repairs = objects.computeIfAbsent(object, key -> new Repairs());
        boolean onTrial = !repairs.pause.isZero() && now.isBefore(repairs.until.plus(repairs.pause));
        if (!onTrial) {
            repairs.pause = Duration.ZERO;
        }
        repairs.times.addLast(now);
        repairs.times.removeIf(repair -> repair.isBefore(now.minus(WINDOW)));
        // The repair at the end of a pause is a trial: the next repair shows that the trial failed.
        if (repairs.times.size() >= (onTrial ? 2 : REPAIRS)) {
            repairs.pause = repairs.pause.isZero() ? WINDOW : shorter(repairs.pause.multipliedBy(2), LONGEST);
            repairs.until = now.plus(repairs.pause);
            repairs.times.clear();
        }
    }

    /** Whether an object must be left alone for now. */
    synchronized boolean isInConflict(String object) {
        Repairs repairs = objects.get(object);
        return repairs != null && clock.instant().isBefore(repairs.until);
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
