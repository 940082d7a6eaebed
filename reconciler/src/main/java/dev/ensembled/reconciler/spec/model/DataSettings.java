package dev.ensembled.reconciler.spec.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The settings without which servers lose data that an ensemble has, or cannot read it. */
public final class DataSettings {
    /** Without them, servers read the owner of a znode with a time to live as a session, and delete the znode. */
    private static final List<String> TIME_TO_LIVE = List.of("extendedTypesEnabled", "emulate353TTLNodes");

    /** Servers do not start from a snapshot that has a larger znode. */
    private static final String MAX_BUFFER = "jute.maxbuffer";

    private static final String OPTION = "-D" + MAX_BUFFER + "=";

    private static final long DEFAULT_MAX_BUFFER = 0xfffff;

    private DataSettings() {}

    /** Returns those that a spec has, for a backup of the data. */
    public static SortedMap<String, String> of(EnsembleSpec spec) {
        SortedMap<String, String> settings = new TreeMap<>();
        TIME_TO_LIVE.stream()
                .filter(key -> "true".equals(spec.config().get(key)))
                .forEach(key -> settings.put(key, "true"));
        spec.jvm().options().stream()
                .filter(option -> option.startsWith(OPTION))
                .forEach(option -> settings.put(MAX_BUFFER, option.substring(OPTION.length())));
        return settings;
    }

    /** Returns the key for znodes with a time to live that a spec does not mention, although the data needs it. */
    public static Optional<String> removed(Map<String, String> needed, EnsembleSpec spec) {
        return TIME_TO_LIVE.stream()
                .filter(key -> needed.containsKey(key) && !spec.config().containsKey(key))
                .findFirst();
    }

    /** Returns a warning if a change lowers a raised {@code jute.maxbuffer}. Only the servers' files show whether it is still needed. */
    public static Optional<String> loweredMaxBuffer(EnsembleSpec before, EnsembleSpec after) {
        long from = maxBuffer(of(before));
        long to = maxBuffer(of(after));
        return from > DEFAULT_MAX_BUFFER && to < from
                ? Optional.of("warning: " + MAX_BUFFER + " goes down from " + from + " to " + to + " bytes. If a larger"
                        + " znode or transaction exists, even only in a server's snapshots or transaction logs, the first"
                        + " restarted server cannot read it, and the rollout stalls until the change is reverted")
                : Optional.empty();
    }

    /** As the server reads it, which also accepts hexadecimal numbers and ignores a value that is no number. */
    private static long maxBuffer(Map<String, String> settings) {
        try {
            return Integer.decode(settings.getOrDefault(MAX_BUFFER, ""));
        } catch (NumberFormatException e) {
            return DEFAULT_MAX_BUFFER;
        }
    }

    /** Returns what to add to a spec before its servers start from a backup; empty if it has everything. */
    public static Optional<String> missing(Map<String, String> needed, EnsembleSpec spec) {
        return removed(needed, spec).map(key -> "spec.config." + key + ": true").or(() -> Optional.ofNullable(
                        needed.get(MAX_BUFFER))
                .filter(value -> maxBuffer(of(spec)) < maxBuffer(needed))
                .map(value -> OPTION + value + " in spec.jvm.options"
                        + (of(spec).containsKey(MAX_BUFFER) ? ", instead of the smaller value" : "")));
    }
}
