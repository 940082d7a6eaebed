package dev.ensembled.zookeeper;

import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.EphemeralType;

/**
 * A znode in a snapshot.
 *
 * @param data may be null, which ZooKeeper distinguishes from an empty array
 * @param owner the owning session, or a special value for persistent, container and TTL znodes
 * @param counter how many children the znode has ever had, which is the number of its next sequential child
 */
@SuppressWarnings("ArrayRecordComponent") // Znodes are never compared, and copying the data would double its memory
record StoredZnode(String path, byte[] data, List<ACL> acl, long owner, long counter) {
    private static final long TTL_MARKER = 0xff0000;

    /**
     * Returns the create mode. {@link EphemeralType#get} is not used, because it depends on this process's settings
     * rather than the server's.
     */
    CreateMode mode() {
        if (owner == 0) {
            return CreateMode.PERSISTENT;
        }
        if (owner == EphemeralType.CONTAINER_EPHEMERAL_OWNER) {
            return CreateMode.CONTAINER;
        }
        return owner >>> 40 == TTL_MARKER ? CreateMode.PERSISTENT_WITH_TTL : CreateMode.EPHEMERAL;
    }

    long ttlMillis() {
        return EphemeralType.TTL.getValue(owner);
    }

    /** Returns the path prefix of this znode's descendants. */
    String childPrefix() {
        return path.equals("/") ? path : path + "/";
    }

    int size() {
        return path.length() + (data == null ? 0 : data.length);
    }
}
