package dev.ensembled.zookeeper;

import dev.ensembled.reconciler.spec.model.SafeText;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * How a part of a backup compares with an ensemble, and what was written.
 *
 * @param total the number of znodes in that part; 0 while they are counted
 * @param compared how many of them have been compared
 * @param found what was found, by kind; kinds without znodes are absent
 * @param counters the znodes whose sequence counter is advanced, or would be. It is no {@link Finding}, because earlier command lines reject an
 *     unknown one
 * @param done whether nothing follows
 * @param error why it ended before all were compared, and what to do; null if it did not
 */
public record SubtreeReport(
        long total, long compared, Map<Finding, Found> found, Found counters, boolean done, String error) {
    /** Before anything is known. */
    public static final SubtreeReport NONE = new SubtreeReport(0, 0, null, null, false, null);

    public SubtreeReport {
        found = found == null ? Map.of() : Map.copyOf(found);
        counters = counters == null ? Found.NONE : counters;
    }

    /** Returns this report as the last one, with the reason. */
    public SubtreeReport failed(String why) {
        return new SubtreeReport(total, compared, found, counters, true, why);
    }

    /** Returns how many znodes were created or replaced. */
    public long written() {
        return found.getOrDefault(Finding.CREATED, Found.NONE).count()
                + found.getOrDefault(Finding.OVERWRITTEN, Found.NONE).count();
    }

    /**
     * Znodes of a kind.
     *
     * @param first the first few paths
     */
    public record Found(long count, List<String> first) {
        static final Found NONE = new Found(0, List.of());
        private static final int FIRST = 5;

        public Found {
            first = first == null ? List.of() : List.copyOf(first);
        }

        /** Returns these and one more. */
        Found and(String path) {
            return new Found(
                    count + 1,
                    first.size() < FIRST
                            ? Stream.concat(first.stream(), Stream.of(SafeText.of(path)))
                                    .toList()
                            : first);
        }
    }

    /** What happens to a znode, or would happen. */
    public enum Finding {
        MISSING("to be created"),
        CREATED("created"),
        DIFFERENT("with other data or another ACL today"),
        OVERWRITTEN("overwritten"),
        SAME("as in the backup"),
        ONLY_TODAY("not in the backup, and left alone"),
        OF_SESSIONS("ephemeral, and left alone"),
        CHANGED("changed meanwhile, and left alone: repeat the command"),
        REFUSED("refused by the server"),
        WITHOUT_TTL("created without their TTL, because the ensemble does not have extendedTypesEnabled"),
        LOW_NUMBERS(
                "whose sequence counter cannot be advanced to that of the backup: sequential children get numbers that were used before");

        private final String text;

        Finding(String text) {
            this.text = text;
        }

        /** Returns what it says about znodes, after their number. */
        public String text() {
            return text;
        }
    }
}
