package dev.ensembled.zookeeper;

import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.zookeeper.SubtreeReport.Finding;
import dev.ensembled.zookeeper.SubtreeReport.Found;
import dev.ensembled.zookeeper.ZnodeBatch.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Compares a subtree of a backup with a running ensemble, and restores the missing znodes.
 *
 * <ol>
 *   <li>Read the whole snapshot, to verify its checksum and count the znodes in the subtree.
 *   <li>Read it again, and compare the znodes with the ensemble's in batches, so that memory use does not depend on the
 *       snapshot's size.
 *   <li>Write the requested znodes, on the condition that they are unchanged since the comparison.
 *   <li>After a znode's last child, advance its sequence counter to the value in the backup.
 * </ol>
 *
 * <p>Nothing is deleted. An interrupted restore can be repeated, because the znodes that it wrote then match the
 * backup. Use one instance per restore.
 */
public final class SubtreeRestore {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    /**
     * Each znode takes two requests, and a server throttles its other clients above 1000 outstanding requests
     * (globalOutstandingLimit).
     */
    private static final int BATCH_SIZE = 400;

    private static final int BATCH_BYTES = 4 * 1024 * 1024;

    private static final Set<Code> CHANGED =
            EnumSet.of(Code.NODEEXISTS, Code.NONODE, Code.BADVERSION, Code.NOCHILDRENFOREPHEMERALS);
    private static final Set<Code> REFUSED = EnumSet.of(Code.INVALIDACL, Code.NOAUTH, Code.QUOTAEXCEEDED);

    private final Source snapshot;
    private final SubtreePart part;
    private final Consumer<SubtreeReport> progress;
    private final Map<Finding, Found> found = new EnumMap<>(Finding.class);
    private Found counters = Found.NONE;
    private boolean withTtl = true;
    private long total;
    private long compared;
    private long inBoth;

    /** Opens the snapshot, from the beginning each time. */
    public interface Source {
        InputStream open() throws IOException;
    }

    /**
     * Creates a restore.
     *
     * @param progress called with a report after each batch
     */
    public SubtreeRestore(Source snapshot, SubtreePart part, Consumer<SubtreeReport> progress) {
        this.snapshot = snapshot;
        this.part = part;
        this.progress = progress;
    }

    /**
     * Runs the restore.
     *
     * @param passwords the super user's passwords, newest first
     * @throws IOException with a message for the user
     */
    public SubtreeReport run(HostPort server, List<String> passwords) throws IOException, InterruptedException {
        total = count();
        if (total == 0) {
            throw new IOException("the backup has no znode " + part.path());
        }
        try (ServerSession session =
                ServerSession.open(server, passwords, System.nanoTime() + CONNECT_TIMEOUT.toNanos())) {
            session.sync(part.path());
            long liveCount = liveCount(session);
            compareAll(session);
            found.put(Finding.ONLY_TODAY, new Found(Math.max(0, liveCount - inBoth), List.of()));
            return report(true);
        } catch (KeeperException e) {
            throw new IOException(
                    KeeperErrors.describe(e) + ". Nothing was deleted; repeat the command to continue", e);
        }
    }

    private long count() throws IOException {
        long count = 0;
        try (SnapshotZnodes znodes = new SnapshotZnodes(snapshot.open())) {
            for (Optional<StoredZnode> next = znodes.next(); next.isPresent(); next = znodes.next()) {
                count += part.contains(next.get().path()) ? 1 : 0;
            }
        }
        return count;
    }

    private void compareAll(ServerSession session) throws IOException, InterruptedException, KeeperException {
        try (SnapshotZnodes znodes = new SnapshotZnodes(snapshot.open())) {
            SequenceNumbers numbers = session.sequenceNumbers(
                    part.create(), path -> counters = counters.and(path), path -> add(Finding.LOW_NUMBERS, path));
            List<StoredZnode> batch = new ArrayList<>();
            int bytes = 0;
            for (Optional<StoredZnode> next = znodes.next(); next.isPresent(); next = znodes.next()) {
                StoredZnode znode = next.get();
                if (part.contains(znode.path()) || part.hasAncestor(znode.path())) {
                    batch.add(znode);
                    bytes += znode.size();
                }
                if (batch.size() == BATCH_SIZE || bytes > BATCH_BYTES) {
                    compare(session, batch, numbers);
                    batch.clear();
                    bytes = 0;
                }
            }
            compare(session, batch, numbers);
            numbers.end();
        }
    }

    private long liveCount(ServerSession session) throws KeeperException, InterruptedException {
        long liveCount = session.count(part.path());
        for (String reserved : SubtreePart.RESERVED) {
            liveCount -= part.path().equals("/") ? session.count(reserved) : 0;
        }
        return liveCount;
    }

    private void compare(ServerSession session, List<StoredZnode> znodes, SequenceNumbers numbers)
            throws IOException, InterruptedException, KeeperException {
        List<StoredZnode> persistent = new ArrayList<>();
        for (StoredZnode znode : znodes) {
            if (znode.mode() == CreateMode.EPHEMERAL) {
                add(Finding.OF_SESSIONS, znode.path());
            } else {
                persistent.add(znode);
            }
        }
        ZnodeBatch batch = session.batch(persistent);
        batch.read();
        List<Entry> missing = new ArrayList<>();
        List<Entry> different = new ArrayList<>();
        for (Entry entry : batch.entries()) {
            String path = entry.stored().path();
            if (!entry.exists()) {
                missing.add(entry);
            } else if (part.contains(path)) {
                inBoth++;
                if (entry.isEphemeral()) {
                    add(Finding.OF_SESSIONS, path);
                } else if (entry.hasSameData() && entry.hasSameAcl()) {
                    add(Finding.SAME, path);
                } else {
                    different.add(entry);
                }
            }
        }
        create(batch, missing);
        overwrite(batch, different);
        for (Entry entry : batch.entries()) {
            numbers.next(entry);
        }
        compared += znodes.stream().filter(znode -> part.contains(znode.path())).count();
        progress.accept(report(false));
    }

    private void create(ZnodeBatch batch, List<Entry> missing)
            throws IOException, InterruptedException, KeeperException {
        if (!part.create()) {
            missing.forEach(entry -> add(Finding.MISSING, entry.stored().path()));
            return;
        }
        batch.create(missing, withTtl);
        if (missing.stream().anyMatch(entry -> entry.written() == Code.UNIMPLEMENTED)) {
            withTtl = false;
            // The descendants of a znode that was not created have failed too.
            batch.create(
                    missing.stream().filter(entry -> entry.written() != Code.OK).toList(), false);
        }
        for (Entry entry : missing) {
            if (written(entry, Finding.CREATED) && entry.stored().mode().isTTL() && !withTtl) {
                add(Finding.WITHOUT_TTL, entry.stored().path());
            }
        }
    }

    private void overwrite(ZnodeBatch batch, List<Entry> different)
            throws IOException, InterruptedException, KeeperException {
        if (part.overwrite()) {
            batch.overwrite(different);
        }
        for (Entry entry : different) {
            if (part.overwrite()) {
                written(entry, Finding.OVERWRITTEN);
            } else {
                add(Finding.DIFFERENT, entry.stored().path());
            }
        }
    }

    private boolean written(Entry entry, Finding success) throws KeeperException {
        Code code = entry.written();
        String path = entry.stored().path();
        if (code == Code.OK) {
            add(success, path);
        } else if (CHANGED.contains(code)) {
            add(Finding.CHANGED, path);
        } else if (REFUSED.contains(code)) {
            add(Finding.REFUSED, path + " (" + code + ")");
        } else {
            throw KeeperException.create(code, path);
        }
        return code == Code.OK;
    }

    private void add(Finding finding, String path) {
        found.put(finding, found.getOrDefault(finding, Found.NONE).and(path));
    }

    private SubtreeReport report(boolean done) {
        return new SubtreeReport(total, compared, found, counters, done, null);
    }
}
