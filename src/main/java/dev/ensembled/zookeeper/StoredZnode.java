package dev.ensembled.zookeeper;

import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.EphemeralType;

/**
 * A znode in a snapshot.
 *
 * @param data may be null, which ZooKeeper distinguishes from no bytes
 * @param owner the session to which it belongs, or a special value
 * @param counter how many children it has ever had, which is the number of its next sequential child
 */
@SuppressWarnings("ArrayRecordComponent") // Nothing compares znodes, and a copy of the data would cost as much again
record StoredZnode(String path, byte[] data, List<ACL> acl, long owner, long counter) {
    private static final long TTL = 0xff0000;

    /** How it is created; {@link EphemeralType#get} decides by the settings of this process, and not by those of the server. */
    CreateMode mode() {
        if (owner == 0) {
            return CreateMode.PERSISTENT;
        }
        if (owner == EphemeralType.CONTAINER_EPHEMERAL_OWNER) {
            return CreateMode.CONTAINER;
        }
        return owner >>> 40 == TTL ? CreateMode.PERSISTENT_WITH_TTL : CreateMode.EPHEMERAL;
    }

    long ttlMillis() {
        return EphemeralType.TTL.getValue(owner);
    }

    /** What the paths of all znodes below it begin with. */
    String childPrefix() {
        return path.equals("/") ? path : path + "/";
    }

    int size() {
        return path.length() + (data == null ? 0 : data.length);
    }
}
