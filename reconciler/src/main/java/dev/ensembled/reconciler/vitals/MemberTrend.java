package dev.ensembled.reconciler.vitals;

import dev.ensembled.reconciler.observed.Load;
import dev.ensembled.reconciler.observed.Load.Total;
import dev.ensembled.reconciler.observed.Server.Serving;
import java.time.Duration;
import java.time.Instant;

/**
 * What the counters of one server have shown. Servers report totals since their start, so only the difference between two readings
 * describes the present.
 *
 * @param read when the last reading was taken
 * @param since when the server took the role that it had at the last reading
 * @param zxid at the last reading
 * @param load at the last reading
 * @param cachedWriteBytes the estimated size of the newest transactions, which the server keeps in its heap
 * @param slowFsyncs readings whose mean fsync time was too long, in milliseconds
 * @param rejections connections that were rejected
 * @param backlog consecutive readings with a backlog, in requests
 */
record MemberTrend(
        Instant read,
        Instant since,
        long zxid,
        Load load,
        long cachedWriteBytes,
        Episode slowFsyncs,
        Episode rejections,
        Episode backlog) {

    /** Servers are polled several times a second during a rollout, which must not turn one hiccup into many readings. */
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** ZooKeeper's default for {@code commitLogCount}. */
    private static final long CACHED_TRANSACTIONS = 500;

    /** The first reading is only a baseline, since its totals may be months old. */
    static MemberTrend first(Serving server, Instant now) {
        Total writes = server.load().writes();
        long cached = cachedWriteBytes(0, writes.count(), writes.sum());
        return new MemberTrend(
                now, server.since(), server.zxid(), server.load(), cached, Episode.NONE, Episode.NONE, Episode.NONE);
    }

    MemberTrend after(Serving server, Instant now) {
        Load next = server.load();
        // An identical load is the same observation again: every reading adds to the responses.
        if (now.isBefore(read.plus(INTERVAL)) || next.equals(load)) {
            return this;
        }
        long fsyncMillis = next.fsyncs().since(load.fsyncs()).mean();
        long rejected = increase(load.rejectedConnections(), next.rejectedConnections());
        return new MemberTrend(
                now,
                server.since(),
                server.zxid(),
                next,
                cachedWriteBytesAfter(server),
                fsyncMillis >= Limits.FSYNC.toMillis() ? slowFsyncs.plus(1, fsyncMillis, now) : slowFsyncs,
                rejected > 0 ? rejections.plus(rejected, 0, now) : rejections,
                backlogAfter(next, now));
    }

    /** A client that pipelines its requests keeps many of them outstanding, so the queue counts only if it also drains slowly. */
    private Episode backlogAfter(Load next, Instant now) {
        long millis = Duration.between(read, now).toMillis();
        long drained = increase(load.responses(), next.responses()) * Limits.BACKLOG_WAIT.toMillis() / millis;
        if (next.outstandingRequests() >= Math.max(Limits.BACKLOG_REQUESTS, drained)) {
            return backlog.plus(1, next.outstandingRequests(), now);
        }
        // Bursts that drain in between do not add up to a backlog.
        return backlog.count() < Limits.READINGS ? Episode.NONE : backlog;
    }

    /** A transaction may have many writes. Only zxids count transactions, and only between two elections or restarts. */
    private long cachedWriteBytesAfter(Serving server) {
        Total total = server.load().writes();
        Total added = total.since(load.writes());
        boolean sameTerm = server.since().equals(since) && Trends.epoch(server.zxid()) == Trends.epoch(zxid);
        long before = added.equals(total) ? 0 : cachedWriteBytes;
        return cachedWriteBytes(before, sameTerm ? server.zxid() - zxid : added.count(), added.sum());
    }

    /** New transactions push out their share of the cached ones. */
    private static long cachedWriteBytes(long before, long transactions, long bytes) {
        return transactions >= CACHED_TRANSACTIONS
                ? bytes / transactions * CACHED_TRANSACTIONS
                : before - before * Math.max(0, transactions) / CACHED_TRANSACTIONS + bytes;
    }

    /** A counter that has decreased was reset. */
    private static long increase(long earlier, long later) {
        return later < earlier ? later : later - earlier;
    }
}
