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
 * The numbers that ZooKeeper appends to the names of sequential children: it counts how many children a znode has ever had. A znode that is
 * created again counts from 0, and no request sets the counter, so it is advanced by creating and deleting a child. That is done for every znode
 * whose counter is behind the backup, since nothing tells whether its deleted children were sequential.
 *
 * <p>One object is for one restore.
 */
final class SequenceNumbers {
    private static final int AT_ONCE = 500;

    /** Of the paths in one request, which must stay well below jute.maxbuffer. */
    private static final int CHARACTERS = 100_000;

    /** Each number costs two operations. */
    private static final int MOST = 200_000;

    private static final Set<Code> REFUSED =
            EnumSet.of(Code.NOAUTH, Code.QUOTAEXCEEDED, Code.NODEEXISTS, Code.NOCHILDRENFOREPHEMERALS);

    private final ZooKeeper client;
    private final boolean write;
    private final Consumer<String> advanced;
    private final Consumer<String> leftBehind;
    /** The last znode and those above it: more of their children may follow. */
    private final Deque<Counter> open = new ArrayDeque<>();

    /** The counter of a znode in the backup, and in the ensemble with the children that are restored. */
    private static final class Counter {
        private final StoredZnode stored;
        private long today;

        Counter(StoredZnode stored, long today) {
            this.stored = stored;
            this.today = today;
        }
    }

    /**
     * Creates an instance.
     *
     * @param write false for a plan, which only reports
     * @param advanced is told each znode whose counter is advanced
     * @param leftBehind is told each znode whose counter cannot be advanced
     */
    SequenceNumbers(ZooKeeper client, boolean write, Consumer<String> advanced, Consumer<String> leftBehind) {
        this.client = client;
        this.write = write;
        this.advanced = advanced;
        this.leftBehind = leftBehind;
    }

    /** Takes the next znode in the order of the snapshot, after it was created if it was missing. */
    void next(Entry entry) throws KeeperException, InterruptedException {
        String path = entry.stored().path();
        while (!open.isEmpty() && !path.startsWith(open.peek().stored.childPrefix())) {
            restore(open.pop());
        }
        if (!open.isEmpty() && !entry.exists() && entry.written() == Code.OK) {
            open.peek().today++;
        }
        open.push(new Counter(entry.stored(), entry.exists() ? counter(entry.stat()) : 0));
    }

    /** Ends the restore, after its last znode. */
    void end() throws KeeperException, InterruptedException {
        while (!open.isEmpty()) {
            restore(open.pop());
        }
    }

    private void restore(Counter counter) throws KeeperException, InterruptedException {
        StoredZnode stored = counter.stored;
        long behind = stored.counter() - counter.today;
        if (behind <= 0) {
            return;
        }
        try {
            if (behind > MOST) {
                leftBehind.accept(stored.path());
            } else {
                useUp(stored, write ? behind : 0);
                advanced.accept(stored.path());
            }
        } catch (KeeperException e) {
            if (REFUSED.contains(e.code())) {
                leftBehind.accept(stored.path() + " (" + e.code() + ")");
            } else if (e.code() != Code.NONODE) {
                // A znode that is gone, as an empty container soon is, has no counter.
                throw e;
            }
        }
    }

    private void useUp(StoredZnode parent, long numbers) throws KeeperException, InterruptedException {
        String child = parent.childPrefix() + "ensembled-restore";
        int atOnce = Math.max(1, Math.min(AT_ONCE, CHARACTERS / (2 * child.length())));
        for (long left = numbers; left > 0; left -= atOnce) {
            List<Op> pairs = new ArrayList<>();
            for (long pair = Math.min(left, atOnce); pair > 0; pair--) {
                pairs.add(Op.create(child, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
                pairs.add(Op.delete(child, -1));
            }
            client.multi(pairs);
        }
    }

    /** A server reports twice the number of children ever created, less those that there are; that may overflow. */
    private static long counter(Stat stat) {
        return Integer.toUnsignedLong(stat.getCversion() + stat.getNumChildren()) / 2;
    }
}
