package dev.ensembled.reconciler.vitals;

import dev.ensembled.reconciler.observed.Load;
import dev.ensembled.reconciler.observed.Load.Total;
import dev.ensembled.reconciler.observed.Server.Serving;
import java.time.Duration;
import java.time.Instant;

/**
 * What the counters of one server have shown. Servers report totals since their start, so only the difference between
 * two readings describes the present.
 *
 * @param read when the last reading was taken
 * @param since when the server took the role that it had at the last reading
 * @param zxid the zxid at the last reading
 * @param load the load at the last reading
 * @param cachedWriteBytes the estimated heap used by the recent transactions that the server caches for its followers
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

    /** The first reading is only a baseline, since its totals may be months old. */
    static MemberTrend first(Serving server, long cacheSize, Instant now) {
        long cached = cachedSinceStart(server.load(), cacheSize);
        return new MemberTrend(
                now, server.since(), server.zxid(), server.load(), cached, Episode.NONE, Episode.NONE, Episode.NONE);
    }

    /** @param cacheSize how many transactions the server caches */
    MemberTrend after(Serving server, long cacheSize, Instant now) {
        Load next = server.load();
        // Every real reading increases the response count, so an identical load is a repeated observation.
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
                cachedWriteBytesAfter(server, cacheSize),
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

    /** New transactions evict a proportional share of the cached bytes. */
    private long cachedWriteBytesAfter(Serving server, long cacheSize) {
        Load next = server.load();
        Total added = next.writes().since(load.writes());
        if (added.equals(next.writes()) && !server.since().equals(since)) {
            return cachedSinceStart(next, cacheSize);
        }
        // A transaction may have many writes. Only zxids count transactions, and only within an epoch.
        long transactions = Trends.epoch(server.zxid()) == Trends.epoch(zxid)
                        && server.since().equals(since)
                ? Math.max(0, server.zxid() - zxid)
                : added.count();
        long bytes = heapOfWrites(added.sum(), next.dataBytes() - load.dataBytes());
        return transactions > cacheSize
                ? bytes / transactions * cacheSize
                : cachedWriteBytes - cachedWriteBytes * transactions / Math.max(1, cacheSize) + bytes;
    }

    /**
     * Totals do not show which writes were the most recent, so an estimate is possible only if all writes fit into the
     * cache.
     */
    private static long cachedSinceStart(Load load, long cacheSize) {
        return load.writes().count() <= cacheSize ? heapOfWrites(load.writes().sum(), load.dataBytes()) : 0;
    }

    /** A cached transaction holds its data twice, but shares one copy with the znode until the znode changes. */
    private static long heapOfWrites(long bytes, long growthOfData) {
        return 2 * bytes - Math.max(0, Math.min(bytes, growthOfData));
    }

    /** A counter that has decreased was reset. */
    private static long increase(long earlier, long later) {
        return later < earlier ? later : later - earlier;
    }
}
