package dev.ensembled.zookeeper;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/**
 * Znodes that one session reads and writes all at once, so that a round trip is not waited for at each of them. The server answers requests of
 * a session in their order.
 */
final class ZnodeBatch {
    /** The client reports a lost connection after its session timeout; this is for a server that answers pings and nothing else. */
    private static final long ANSWER_SECONDS = 60;

    private final ZooKeeper client;
    private final List<Entry> entries;

    ZnodeBatch(ZooKeeper client, List<StoredZnode> znodes) {
        this.client = client;
        this.entries = znodes.stream().map(Entry::new).toList();
    }

    List<Entry> entries() {
        return entries;
    }

    /** A znode in the backup, and what the server says about the znode at its path. */
    static final class Entry {
        private final StoredZnode stored;
        private byte[] data;
        private List<ACL> acl;
        private Stat stat;
        private Code read = Code.OK;
        private Code written = Code.OK;

        Entry(StoredZnode stored) {
            this.stored = stored;
        }

        StoredZnode stored() {
            return stored;
        }

        boolean exists() {
            return read != Code.NONODE;
        }

        /** As it was read; only if it exists. */
        Stat stat() {
            return stat;
        }

        /** Whether a session has made it for itself. */
        boolean belongsToSession() {
            return stat.getEphemeralOwner() != 0;
        }

        boolean hasSameData() {
            return Arrays.equals(stored.data(), data);
        }

        boolean hasSameAcl() {
            return stored.acl().equals(acl);
        }

        /** The result of the last write. */
        Code written() {
            return written;
        }

        private void read(int code) {
            read = read == Code.OK ? Code.get(code) : read;
        }

        private void written(int code) {
            written = written == Code.OK ? Code.get(code) : written;
        }
    }

    /** Requests something for a znode; each request calls {@code answered} once. */
    interface Request {
        void send(Entry entry, Runnable answered);
    }

    /** Reads all znodes. */
    void read() throws IOException, InterruptedException, KeeperException {
        all(entries, 2, (entry, answered) -> {
            String path = entry.stored.path();
            AsyncCallback.DataCallback data = (code, at, context, bytes, stat) -> {
                entry.data = bytes;
                entry.stat = stat;
                entry.read(code);
                answered.run();
            };
            client.getData(path, false, data, null);
            AsyncCallback.ACLCallback acl = (code, at, context, list, stat) -> {
                entry.acl = list;
                if (entry.stat != null && stat != null) {
                    entry.stat.setAversion(stat.getAversion());
                }
                entry.read(code);
                answered.run();
            };
            client.getACL(path, null, acl, null);
        });
        for (Entry entry : entries) {
            if (entry.read != Code.OK && entry.read != Code.NONODE) {
                throw KeeperException.create(entry.read, entry.stored.path());
            }
        }
    }

    /**
     * Creates znodes of this batch, in their order.
     *
     * @param withTtl whether the server knows znodes with a TTL; otherwise they are persistent
     */
    void create(List<Entry> missing, boolean withTtl) throws IOException, InterruptedException {
        all(missing, 1, (entry, answered) -> {
            CreateMode mode = entry.stored.mode();
            entry.written = Code.OK;
            if (mode.isTTL() && withTtl) {
                create(entry, mode, entry.stored.ttlMillis(), answered);
            } else {
                create(entry, mode.isTTL() ? CreateMode.PERSISTENT : mode, -1, answered);
            }
        });
    }

    private void create(Entry entry, CreateMode mode, long ttl, Runnable answered) {
        AsyncCallback.Create2Callback callback = (code, at, context, name, stat) -> {
            entry.written(code);
            answered.run();
        };
        client.create(entry.stored.path(), entry.stored.data(), entry.stored.acl(), mode, callback, null, ttl);
    }

    /** Replaces data and ACLs that differ, if they are still as they were read. */
    void overwrite(List<Entry> different) throws IOException, InterruptedException {
        all(different, 2, (entry, answered) -> {
            AsyncCallback.StatCallback callback = (code, at, context, stat) -> {
                entry.written(code);
                answered.run();
            };
            String path = entry.stored.path();
            if (entry.hasSameData()) {
                answered.run();
            } else {
                client.setData(path, entry.stored.data(), entry.stat.getVersion(), callback, null);
            }
            if (entry.hasSameAcl()) {
                answered.run();
            } else {
                client.setACL(path, entry.stored.acl(), entry.stat.getAversion(), callback, null);
            }
        });
    }

    private static void all(List<Entry> some, int answers, Request request) throws IOException, InterruptedException {
        CountDownLatch open = new CountDownLatch(some.size() * answers);
        some.forEach(entry -> request.send(entry, open::countDown));
        if (!open.await(ANSWER_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("the server did not answer for " + ANSWER_SECONDS + " s");
        }
    }
}
