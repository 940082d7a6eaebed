package dev.ensembled.zookeeper;

import dev.ensembled.zookeeper.ZnodeBatch.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Restores the counters from which ZooKeeper numbers sequential children. A counter is the number of children that a
 * znode has ever had. A recreated znode starts again at 0, and no request can set the counter, so it is advanced by
 * creating and deleting a child. This is done for every znode whose counter is behind the backup, because nothing shows
 * whether its deleted children were sequential.
 *
 * <p>Use one instance per restore.
 */
final class SequenceNumbers {
    private static final int BATCH_SIZE = 500;

    /** Limits the total length of the paths in one request, which must stay well below jute.maxbuffer. */
    private static final int MAX_PATH_CHARACTERS = 100_000;

    /** The most that a counter is advanced by, because each number costs two operations. */
    private static final int MAX_ADVANCE = 200_000;

    private static final Set<Code> REJECTED =
            EnumSet.of(Code.NOAUTH, Code.QUOTAEXCEEDED, Code.NODEEXISTS, Code.NOCHILDRENFOREPHEMERALS);

    private final ZooKeeper client;
    private final boolean write;
    private final Consumer<String> advanced;
    private final Consumer<String> leftBehind;
    /** The last znode and its ancestors, any of which may still get more children. */
    private final Deque<Counter> open = new ArrayDeque<>();

    /** A znode from the backup, with its live counter, which includes the children restored so far. */
    private static final class Counter {
        private final StoredZnode stored;
        private long live;

        Counter(StoredZnode stored, long live) {
            this.stored = stored;
            this.live = live;
        }
    }

    /**
     * Creates an instance.
     *
     * @param write false for a plan, which only reports
     * @param advanced called with each znode whose counter is advanced
     * @param leftBehind called with each znode whose counter cannot be advanced
     */
    SequenceNumbers(ZooKeeper client, boolean write, Consumer<String> advanced, Consumer<String> leftBehind) {
        this.client = client;
        this.write = write;
        this.advanced = advanced;
        this.leftBehind = leftBehind;
    }

    /** Processes the next znode in snapshot order. Call this after creating the znode, if it was missing. */
    void next(Entry entry) throws KeeperException, InterruptedException {
        String path = entry.stored().path();
        while (!open.isEmpty() && !path.startsWith(open.peek().stored.childPrefix())) {
            restore(open.pop());
        }
        if (!open.isEmpty() && !entry.exists() && entry.written() == Code.OK) {
            open.peek().live++;
        }
        open.push(new Counter(entry.stored(), entry.exists() ? counter(entry.stat()) : 0));
    }

    /** Advances the remaining counters. Call this after the last znode. */
    void end() throws KeeperException, InterruptedException {
        while (!open.isEmpty()) {
            restore(open.pop());
        }
    }

    private void restore(Counter counter) throws KeeperException, InterruptedException {
        StoredZnode stored = counter.stored;
        long behind = stored.counter() - counter.live;
        if (behind <= 0) {
            return;
        }
        try {
            if (behind > MAX_ADVANCE) {
                leftBehind.accept(stored.path());
            } else {
                advance(stored, write ? behind : 0);
                advanced.accept(stored.path());
            }
        } catch (KeeperException e) {
            if (REJECTED.contains(e.code())) {
                leftBehind.accept(stored.path() + " (" + e.code() + ")");
            } else if (e.code() != Code.NONODE) {
                // A deleted znode, such as an empty container, has no counter to advance.
                throw e;
            }
        }
    }

    private void advance(StoredZnode parent, long numbers) throws KeeperException, InterruptedException {
        String child = parent.childPrefix() + "ensembled-restore";
        int batchSize = Math.max(1, Math.min(BATCH_SIZE, MAX_PATH_CHARACTERS / (2 * child.length())));
        for (long remaining = numbers; remaining > 0; remaining -= batchSize) {
            List<Op> pairs = new ArrayList<>();
            for (long pair = Math.min(remaining, batchSize); pair > 0; pair--) {
                pairs.add(Op.create(child, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
                pairs.add(Op.delete(child, -1));
            }
            client.multi(pairs);
        }
    }

    /**
     * A server reports cversion as twice the number of children ever created, minus the current number. The value may
     * overflow.
     */
    private static long counter(Stat stat) {
        return Integer.toUnsignedLong(stat.getCversion() + stat.getNumChildren()) / 2;
    }
}
