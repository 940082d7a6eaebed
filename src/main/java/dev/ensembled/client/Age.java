package dev.ensembled.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Formats durations as {@code kubectl} does: one unit, or two while the larger value is small. */
public final class Age {
    private Age() {}

    /** Formats the time since an instant; a dash if the instant is absent. */
    public static String of(Optional<Instant> start, Instant now) {
        return start.map(time -> of(Duration.between(time, now))).orElse("-");
    }

    /** Formats a duration. A negative duration counts as zero. */
    public static String of(Duration duration) {
        long seconds = Math.max(0, duration.toSeconds());
        if (seconds < 120) {
            return seconds + "s";
        }
        if (seconds < 3600) {
            return format(seconds / 60, "m", seconds % 60, "s", 10);
        }
        if (seconds < 2 * 86_400) {
            return format(seconds / 3600, "h", seconds / 60 % 60, "m", 8);
        }
        return format(seconds / 86_400, "d", seconds / 3600 % 24, "h", 8);
    }

    private static String format(
            long majorValue, String majorUnit, long minorValue, String minorUnit, int twoUnitLimit) {
        return majorValue + majorUnit + (majorValue < twoUnitLimit && minorValue > 0 ? minorValue + minorUnit : "");
    }
}
