package dev.ensembled.reconciler.observed;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What the recent log of a server reports about its volumes. Unlike {@code mntr}, the log is readable while the server has no quorum.
 *
 * @param dataPercent how full the data volume is; zero while it has plenty of room
 * @param logPercent the same for the directory of the transaction log, which may be on the data volume
 * @param slowFsyncMillis the duration of each fsync about which the server warned
 */
public record DiskReport(int dataPercent, int logPercent, List<Long> slowFsyncMillis) {
    public static final DiskReport NOTHING = new DiskReport(0, 0, List.of());

    /**
     * The time span of the log that a report covers. A finding therefore persists this long after its last log line.
     */
    public static final Duration WINDOW = Duration.ofMinutes(3);

    private static final Pattern DATA_FULL = fullness("/data");
    private static final Pattern LOG_FULL = fullness("(?!/data )\\S+");
    /** Anchored at the start of the message, because ZooKeeper also logs paths that clients choose. */
    private static final Pattern SLOW_FSYNC =
            Pattern.compile("(?m)^[^/\\n]{0,200}fsync-ing the write ahead log in \\S+ took ([0-9]{1,12})ms");

    public DiskReport {
        slowFsyncMillis = List.copyOf(slowFsyncMillis);
    }

    /** Parses ZooKeeper's fsync warnings and the start script's disk usage lines. */
    public static DiskReport parse(String log) {
        return new DiskReport(
                highest(DATA_FULL, log),
                highest(LOG_FULL, log),
                SLOW_FSYNC
                        .matcher(log)
                        .results()
                        .map(warning -> Long.valueOf(warning.group(1)))
                        .toList());
    }

    /** The usage of the fuller volume. */
    public int percent() {
        return Math.max(dataPercent, logPercent);
    }

    private static Pattern fullness(String path) {
        return Pattern.compile("(?m)^ensembled: the volume at " + path + " is ([0-9]{1,3}) percent full$");
    }

    private static int highest(Pattern fullness, String log) {
        return fullness.matcher(log)
                .results()
                .mapToInt(line -> Integer.parseInt(line.group(1)))
                .max()
                .orElse(0);
    }
}
