package dev.ensembled.zookeeper;

import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.common.PathUtils;

/**
 * What is to be brought back.
 *
 * @param path the znode at its top
 * @param create whether missing znodes are created
 * @param overwrite whether those that differ are replaced
 */
public record SubtreePart(String path, boolean create, boolean overwrite) {
    /** ZooKeeper's own znodes, among them the membership, and those of the sanity test. */
    static final List<String> RESERVED = List.of("/zookeeper", ZooKeeperSanityTest.ROOT);

    /** Returns why this cannot be restored; empty if it can. */
    public Optional<String> refusal() {
        try {
            PathUtils.validatePath(path);
        } catch (IllegalArgumentException e) {
            return Optional.of(e.getMessage() + ", expected a path such as /kafka/config");
        }
        return isReserved(path)
                ? Optional.of(path + " belongs to ZooKeeper or ensembled, and is not restored into a running ensemble")
                : Optional.empty();
    }

    boolean contains(String znode) {
        return !isReserved(znode) && (path.equals("/") || znode.equals(path) || znode.startsWith(path + "/"));
    }

    /** Whether a znode is above the path: it is created if it is missing, and otherwise left alone. */
    boolean isBelow(String znode) {
        return !znode.equals(path) && (znode.equals("/") || path.startsWith(znode + "/"));
    }

    private static boolean isReserved(String znode) {
        return RESERVED.stream().anyMatch(top -> znode.equals(top) || znode.startsWith(top + "/"));
    }
}
