package dev.ensembled.reconciler.vitals;

import dev.ensembled.reconciler.spec.model.EnsembleSpec;

/** The advice of each finding. It ends with YAML that can be merged into the ensemble's file. */
final class Remedies {
    private static final long DEFAULT_MAX_CLIENT_CONNECTIONS = 60;
    private static final long DEFAULT_SYNC_LIMIT = 5;

    private Remedies() {}

    static String largerVolume(EnsembleSpec spec, boolean ofLog) {
        String size = "size: " + doubled(spec.storage().bytes(ofLog));
        return "A server exits when its volume is full. Expand the volumes: "
                + snippet("storage", ofLog ? "log: {" + size + "}" : size);
    }

    static String fasterDisk(EnsembleSpec spec) {
        // An existing volume gets a different class only by being replaced.
        String replacement = spec.storage().log() == null ? "" : ", replacement: Rolling";
        return "Every write waits for it. Raise the volume's IOPS, or stop other workloads on that disk. Once the ensemble"
                + " is healthy, move the transaction log to a faster storage class: "
                + snippet(
                        "storage",
                        "log: {size: " + spec.storage().size(true) + ", storageClassName: fast}" + replacement);
    }

    static String largerHeap(long bytes) {
        return "All servers hold the same data, so they run out of memory together. Delete znodes, or raise the heap: "
                + snippet("jvm", "heap: " + doubled(bytes));
    }

    /** Begins with the limits, of which zero means none. ZooKeeper's counter does not distinguish the two limits. */
    static String moreConnections(EnsembleSpec spec) {
        long perAddress = setting(spec, "maxClientCnxns", DEFAULT_MAX_CLIENT_CONNECTIONS);
        long total = setting(spec, "maxCnxns", 0);
        return "(limit " + limit(perAddress) + " per client address, " + limit(total) + " in all). The server's log names the client. Fix a client that leaks connections, or allow more: "
                + snippet(
                        "config", "maxClientCnxns: " + 2 * perAddress + (total > 0 ? ", maxCnxns: " + 2 * total : ""));
    }

    private static String limit(long connections) {
        return connections == 0 ? "none" : Long.toString(connections);
    }

    static String lessLoad() {
        return "Slow down the busiest client, or reserve more CPU for the servers and remove any CPU limit: "
                + snippet(
                        "podTemplate", "spec: {containers: [{name: zookeeper, resources: {requests: {cpu: \"2\"}}}]}");
    }

    static String steadierLeader(EnsembleSpec spec) {
        return "Each election stops all writes. Check the servers for restarts, CPU throttling, long garbage collections and"
                + " packet loss. To tolerate longer pauses: "
                + snippet("config", "syncLimit: " + 2 * setting(spec, "syncLimit", DEFAULT_SYNC_LIMIT));
    }

    static String newEpoch(long epoch) {
        return "When they run out, ZooKeeper forces an election. A rolling restart at a quiet time starts a new epoch: "
                + snippet("podTemplate", "metadata: {annotations: {restart-after-epoch: \"" + epoch + "\"}}");
    }

    private static String snippet(String field, String content) {
        return "spec: {" + field + ": {" + content + "}}";
    }

    /** Twice the size as a quantity, rounded up to a round number. */
    private static String doubled(long bytes) {
        long mebibytes = ((2 * bytes + (64L << 20) - 1) >> 26) * 64;
        return mebibytes < 1024 ? mebibytes + "Mi" : (mebibytes + 1023) / 1024 + "Gi";
    }

    private static long setting(EnsembleSpec spec, String key, long fallback) {
        String value = spec.config().getOrDefault(key, "").strip();
        return value.matches("[0-9]{1,9}") ? Long.parseLong(value) : fallback;
    }
}
