package dev.ensembled.reconciler.observed;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The failures that a server's log reveals, on every platform: the signature in the log, the cause, and a remedy that loses no
 * write. If a log has several signatures, the first one of this table counts.
 */
public enum Cause {
    HEAP_FULL(
            "java\\.lang\\.OutOfMemoryError.*",
            "Its data does not fit into its heap",
            "raise spec.jvm.heap and push; members that ended get the larger heap first. No data is lost"),

    DISK_FULL(
            "No space left on device",
            "Its volume is full",
            "raise spec.storage.size or spec.storage.log.size and push, or free space on the disk"
                    + " of a local ensemble. Do not delete ZooKeeper's files"),

    /** The check before the start reports this. */
    WRONG_OWNER(
            "/[^\\s]{1,200} belongs to [0-9]{1,10}:[0-9]{1,10}, but the server runs as ([0-9]{1,10}:[0-9]{1,10})",
            "It may not write to its volume, because the pod has no fsGroup or the storage driver ignores it",
            "%s"),

    DISK_INACCESSIBLE(
            "Permission denied|Read-only file system|Input/output error",
            "It cannot access a file",
            "repair the volume, or give the server's user access to the file"),

    /** A length that is negative, or 500 MB and more, was read from a damaged file: four bytes of text are above that. */
    RECORD_TOO_LARGE(
            "Unreasonable length = ([1-4]?[0-9]{1,8})\\b",
            "A znode or a transaction is larger than jute.maxbuffer allows",
            "set -Djute.maxbuffer=%s or more in spec.jvm.options and"
                    + " push. If digest.enabled was changed, set it and serializeLastProcessedZxid.enabled to false"
                    + " instead. No data is lost"),

    /** The check before the start reports this; ZooKeeper itself only finds that the header of the file is invalid. */
    LOG_OF_ZEROS(
            "the newest transaction log, (log\\.[0-9a-f]{1,16}), contains only zeros",
            "A power failure can leave such a file, and it holds no transaction",
            "make sure that all other members with data are running, so that the newest data wins"
                    + " the election, then move the file aside: %s"),

    EPOCH_AHEAD(
            "Leaders epoch, [0-9]{1,10} is less than accepted epoch, [0-9]{1,10}",
            "It has accepted a higher epoch than the leader's, so it rejects this leader at any revision",
            "move its data aside, and it joins again with the data of the quorum: %s");

    private final Pattern signature;
    private final String explanation;
    private final String remedy;

    Cause(String signature, String explanation, String remedy) {
        this.signature = Pattern.compile(signature);
        this.explanation = explanation;
        this.remedy = remedy;
    }

    /** Returns the cause that a log reveals; empty if it has no signature of this table. */
    public static Optional<Cause> in(String log) {
        return Arrays.stream(values())
                .filter(cause -> cause.find(log).isPresent())
                .findFirst();
    }

    /** Returns the first occurrence of the signature in a log. */
    public Optional<MatchResult> find(String log) {
        return signature.matcher(log).results().findFirst();
    }

    /** The cause, as a sentence without its period. */
    public String explanation() {
        return explanation;
    }

    /** What a person does, as a clause; {@link Diagnosis} fills in a value or a command where it needs one. */
    public String remedy() {
        return remedy;
    }
}
