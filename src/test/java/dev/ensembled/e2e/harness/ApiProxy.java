package dev.ensembled.e2e.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Exposes the API server without TLS on a local port, with the permissions of a namespace's daemon. */
public final class ApiProxy implements AutoCloseable {
    private static final String ADDRESS = "127.0.0.1:";

    private final Process process;
    private final int port;

    public ApiProxy(String namespace) {
        process = TestCluster.kubectl(
                        "proxy", "--port", "0", "--as", "system:serviceaccount:" + namespace + ":ensembled")
                .start();
        try {
            BufferedReader output = process.inputReader();
            String line = output.readLine();
            if (line == null || !line.contains(ADDRESS)) {
                throw new IllegalStateException("kubectl proxy printed: " + line);
            }
            port = Integer.parseInt(
                    line.substring(line.indexOf(ADDRESS) + ADDRESS.length()).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        // The script of the test cluster runs kubectl as a child.
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
    }
}
