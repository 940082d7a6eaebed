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
 * A batch of znodes that one session reads and writes with pipelined requests, to avoid a round trip for each znode.
 * The server answers a session's requests in order.
 */
final class ZnodeBatch {
    /**
     * The client reports a lost connection after its session timeout. This timeout is for a server that answers only
     * pings.
     */
    private static final long TIMEOUT_SECONDS = 60;

    private final ZooKeeper client;
    private final List<Entry> entries;

    ZnodeBatch(ZooKeeper client, List<StoredZnode> znodes) {
        this.client = client;
        this.entries = znodes.stream().map(Entry::new).toList();
    }

    List<Entry> entries() {
        return entries;
    }

    /** A znode from the backup, and the state of the live znode at the same path. */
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

        /** Returns the live znode's stat; valid only if the znode exists. */
        Stat stat() {
            return stat;
        }

        /** Whether the live znode is ephemeral. */
        boolean isEphemeral() {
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

    /** Sends the requests for one znode; each request calls {@code answered} once. */
    interface Request {
        void send(Entry entry, Runnable answered);
    }

    /** Reads all znodes. */
    void read() throws IOException, InterruptedException, KeeperException {
        sendAndAwait(entries, 2, (entry, answered) -> {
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
     * Creates the given znodes, in order.
     *
     * @param withTtl whether the server supports TTL znodes; otherwise they are created as persistent znodes
     */
    void create(List<Entry> missing, boolean withTtl) throws IOException, InterruptedException {
        sendAndAwait(missing, 1, (entry, answered) -> {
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

    /** Replaces the data and ACLs that differ, if they are unchanged since they were read. */
    void overwrite(List<Entry> different) throws IOException, InterruptedException {
        sendAndAwait(different, 2, (entry, answered) -> {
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

    private static void sendAndAwait(List<Entry> targets, int requestsPerEntry, Request request)
            throws IOException, InterruptedException {
        CountDownLatch outstanding = new CountDownLatch(targets.size() * requestsPerEntry);
        targets.forEach(entry -> request.send(entry, outstanding::countDown));
        if (!outstanding.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("the server did not answer for " + TIMEOUT_SECONDS + " s");
        }
    }
}
