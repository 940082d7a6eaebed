package dev.ensembled.e2e.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.zookeeper.KeeperException.Code;

/** Data that a server has to send to new members. */
public final class Ballast {
    private static final int NODE_BYTES = 500_000;
    private static final int NODES_PER_MEGABYTE = 2;

    private Ballast() {}

    /** Writes this many megabytes through one server. */
    public static void load(String address, int megabytes) {
        create(
                address,
                IntStream.range(0, megabytes * NODES_PER_MEGABYTE)
                        .mapToObj(i -> "/ballast-" + i)
                        .toList(),
                NODE_BYTES);
    }

    /** Creates one znode of this size. */
    public static void create(String address, String path, int bytes) {
        create(address, List.of(path), bytes);
    }

    private static void create(String address, List<String> paths, int bytes) {
        byte[] data = new byte[bytes];
        try (QuickClient client = QuickClient.connect(address)) {
            for (String path : paths) {
                assertThat(client.create(path, data)).isEqualTo(Code.OK);
            }
        } catch (TimeoutException e) {
            throw new IllegalStateException("no session at " + address, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
