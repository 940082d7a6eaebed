package dev.ensembled.local;

import dev.ensembled.local.process.ProcessRecord;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks when each server last became ready or not ready. A serving server reports the time itself. For a server that
 * stopped serving, the time is that of the first observation that noticed it. A restart after a crash keeps the time,
 * like a container restart within a pod. Replacing a hung process resets it, like a new pod. Thread-safe.
 */
final class ReadyTransitions {
    private final Map<String, Instant> notReadySince = new ConcurrentHashMap<>();
    private final Set<String> served = ConcurrentHashMap.newKeySet();
    private final Set<String> hung = ConcurrentHashMap.newKeySet();

    /**
     * The time at which a server entered its current state.
     *
     * @param slot the name of the server's slot
     */
    Instant of(String slot, ProcessRecord process, Server server, Instant now) {
        String instance = slot + "/" + process.uid();
        String revision = slot + "/" + process.revision();
        served.removeIf(other -> isStale(other, slot, instance));
        notReadySince.keySet().removeIf(other -> isStale(other, slot, revision));
        if (hung.removeIf(other -> isStale(other, slot, instance))) {
            notReadySince.remove(revision);
        }
        if (server.timedOut() && served.contains(instance)) {
            hung.add(instance);
        }
        if (server.isServing()) {
            hung.remove(instance);
            served.add(instance);
            notReadySince.remove(revision);
            return server.serving().orElseThrow().since();
        }
        return notReadySince.computeIfAbsent(revision, first -> served.contains(instance) ? now : process.created());
    }

    /** Recovers from the status whether a process has served, since only an earlier daemon may have observed that. */
    void recall(String slot, ProcessRecord process, MemberStatus reported) {
        boolean hasServed = Boolean.TRUE.equals(reported.ready()) || MemberStatus.HUNG.equals(reported.role());
        if (hasServed
                && reported.since() != null
                && !Instant.parse(reported.since()).isBefore(process.created().truncatedTo(ChronoUnit.SECONDS))) {
            served.add(slot + "/" + process.uid());
        }
    }

    /** Whether this process has been observed serving. */
    boolean hasServed(String slot, ProcessRecord process) {
        return served.contains(slot + "/" + process.uid());
    }

    private static boolean isStale(String key, String slot, String current) {
        return key.startsWith(slot + "/") && !key.equals(current);
    }
}
