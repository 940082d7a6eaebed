package dev.ensembled.reconciler.spec.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The settings that existing data depends on. Without them, servers lose data or cannot read it. */
public final class DataSettings {
    /** Without these keys, servers mistake a TTL znode's owner for a session and delete the znode. */
    private static final List<String> TIME_TO_LIVE = List.of("extendedTypesEnabled", "emulate353TTLNodes");

    /** Servers cannot start from a snapshot that contains a znode above this limit. */
    private static final String MAX_BUFFER = "jute.maxbuffer";

    private static final String OPTION = "-D" + MAX_BUFFER + "=";

    private static final long DEFAULT_MAX_BUFFER = 0xfffff;

    private static final String DIGEST = "digest.enabled";

    /** Since ZooKeeper 3.9. */
    private static final String LAST_ZXID = "serializeLastProcessedZxid.enabled";

    private DataSettings() {}

    /** Returns the data settings of a spec, which are recorded with each backup. */
    public static SortedMap<String, String> of(EnsembleSpec spec) {
        SortedMap<String, String> settings = new TreeMap<>();
        TIME_TO_LIVE.stream()
                .filter(key -> value(spec, key).equals(Optional.of("true")))
                .forEach(key -> settings.put(key, "true"));
        spec.jvm().options().stream()
                .filter(option -> option.startsWith(OPTION))
                .forEach(option -> settings.put(MAX_BUFFER, option.substring(OPTION.length())));
        return settings;
    }

    /**
     * A zoo.cfg key that ZooKeeper turns into a system property can also be set as a JVM option. The last option wins.
     */
    private static Optional<String> value(EnsembleSpec spec, String key) {
        String prefix = "-Dzookeeper." + key + "=";
        return Optional.ofNullable(spec.config().get(key)).or(() -> spec.jvm().options().stream()
                .filter(option -> option.startsWith(prefix))
                .map(option -> option.substring(prefix.length()))
                .reduce((earlier, later) -> later));
    }

    /** Returns a setting from {@code config} or the JVM options; empty if it is not set to a plain number. */
    public static Optional<Long> number(EnsembleSpec spec, String key) {
        return value(spec, key)
                .map(String::strip)
                .filter(text -> text.matches("[0-9]{1,9}"))
                .map(Long::valueOf);
    }

    /** Returns a TTL key that the data needs but the spec does not set. */
    public static Optional<String> removed(Map<String, String> needed, EnsembleSpec spec) {
        return TIME_TO_LIVE.stream()
                .filter(key -> needed.containsKey(key) && value(spec, key).isEmpty())
                .findFirst();
    }

    /** Returns a warning if restarted servers may be unable to read their files after a change. */
    public static Optional<String> warning(EnsembleSpec before, EnsembleSpec after) {
        return Stream.of(loweredMaxBuffer(before, after), changedDigest(before, after))
                .flatMap(Optional::stream)
                .reduce((first, second) -> first + ". " + second);
    }

    /**
     * A snapshot ends with up to two sections, the digest and the last zxid. A server assumes that the first section is
     * of the kind that it would write itself. A server that writes neither section can read any snapshot, and every
     * server can read a snapshot that has neither.
     */
    private static Optional<String> changedDigest(EnsembleSpec before, EnsembleSpec after) {
        if (isEnabled(before, DIGEST) == isEnabled(after, DIGEST) || !hasSections(before) || !hasSections(after)) {
            return Optional.empty();
        }
        return Optional.of("warning: after this change of " + DIGEST + ", a restarted server cannot read its snapshots,"
                + " so the rollout can stall, and an ensemble with fewer than three voters goes down. Set both "
                + DIGEST
                + " and " + LAST_ZXID + " to false instead (docs/spec.md#change-the-data-format)");
    }

    private static boolean hasSections(EnsembleSpec spec) {
        return isEnabled(spec, DIGEST) || (!spec.version().startsWith("3.8.") && isEnabled(spec, LAST_ZXID));
    }

    private static boolean isEnabled(EnsembleSpec spec, String key) {
        return value(spec, key).map(Boolean::parseBoolean).orElse(true);
    }

    /** Only the servers' files show whether a raised {@code jute.maxbuffer} is still needed. */
    private static Optional<String> loweredMaxBuffer(EnsembleSpec before, EnsembleSpec after) {
        long from = maxBuffer(of(before));
        long to = maxBuffer(of(after));
        return from > DEFAULT_MAX_BUFFER && to < from
                ? Optional.of("warning: " + MAX_BUFFER + " goes down from " + from + " to " + to + " bytes. If a larger"
                        + " znode or transaction exists, even only in a server's snapshots or transaction logs, the first"
                        + " restarted server cannot read it, and the rollout stalls until the change is reverted")
                : Optional.empty();
    }

    /** Parses the value as the server does: hexadecimal is accepted, and a non-numeric value is ignored. */
    private static long maxBuffer(Map<String, String> settings) {
        try {
            return Integer.decode(settings.getOrDefault(MAX_BUFFER, ""));
        } catch (NumberFormatException e) {
            return DEFAULT_MAX_BUFFER;
        }
    }

    /** Returns the setting that a spec needs before its servers can start from a backup; empty if none is missing. */
    public static Optional<String> missing(Map<String, String> needed, EnsembleSpec spec) {
        return removed(needed, spec).map(key -> "spec.config." + key + ": true").or(() -> Optional.ofNullable(
                        needed.get(MAX_BUFFER))
                .filter(value -> maxBuffer(of(spec)) < maxBuffer(needed))
                .map(value -> OPTION + value + " in spec.jvm.options"
                        + (of(spec).containsKey(MAX_BUFFER) ? ", instead of the smaller value" : "")));
    }
}
