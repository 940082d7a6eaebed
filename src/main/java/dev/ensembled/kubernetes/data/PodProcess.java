package dev.ensembled.kubernetes.data;

import dev.ensembled.kubernetes.client.ApiFailure;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.ContainerResource;
import io.fabric8.kubernetes.client.dsl.ExecWatch;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A process that runs in a pod, with its streams. Every call has a timeout, because a connection to a vanished node
 * neither fails nor closes.
 */
final class PodProcess implements AutoCloseable {
    private static final int IDLE_MINUTES = 5;
    private static final int BLOCK_SIZE = 1 << 16;

    private final ExecWatch process;
    private final ByteArrayOutputStream errors;

    private PodProcess(ExecWatch process, ByteArrayOutputStream errors) {
        this.process = process;
        this.errors = errors;
    }

    private interface Call<T> {
        T run() throws IOException;
    }

    static PodProcess start(ContainerResource container, String... command) throws IOException {
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        return DataPod.calling(
                "run a command in a pod",
                () -> new PodProcess(
                        container
                                .redirectingInput()
                                .redirectingOutput()
                                .writingError(errors)
                                .exec(command),
                        errors));
    }

    /**
     * Writes to the process's standard input, which cannot signal EOF. The process must read everything: if it exits
     * early, neither its exit code nor its errors arrive.
     */
    void write(InputStream content, long bytes) throws IOException {
        byte[] block = new byte[BLOCK_SIZE];
        for (long remaining = bytes; remaining > 0; ) {
            int length = content.read(block, 0, (int) Math.min(block.length, remaining));
            if (length < 0) {
                throw new EOFException("the backup ended " + remaining + " bytes early");
            }
            remaining -= withTimeout(() -> {
                process.getInput().write(block, 0, length);
                return length;
            });
        }
        withTimeout(() -> {
            process.getInput().flush();
            return bytes;
        });
    }

    /** Reads from the process's standard output. */
    int read(byte[] block, int offset, int length) throws IOException {
        return withTimeout(() -> process.getOutput().read(block, offset, length));
    }

    private <T> T withTimeout(Call<T> call) throws IOException {
        CompletableFuture<T> result = new CompletableFuture<T>().orTimeout(IDLE_MINUTES, TimeUnit.MINUTES);
        // Failing the exit code makes the streams fail too, though they do not report the cause.
        var unused = result.whenComplete((done, timeout) -> {
            if (timeout != null) {
                process.exitCode()
                        .completeExceptionally(new IOException("no progress for " + IDLE_MINUTES + " minutes"));
            }
        });
        try {
            return call.run();
        } catch (KubernetesClientException e) {
            throw new IOException(new ApiFailure(e).message(), e);
        } catch (IOException e) {
            throw process.exitCode().isDone() ? new IOException(describe(e.toString()), e) : e;
        } finally {
            result.complete(null);
        }
    }

    /** Waits for the process to exit. If it failed, throws an exception with its standard error. */
    void await() throws IOException, InterruptedException {
        try {
            Integer code = process.exitCode().get(IDLE_MINUTES, TimeUnit.MINUTES);
            if (code == null || code != 0) {
                throw new IOException(describe("exit code " + code));
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(describe(e.toString()), e);
        }
    }

    private String describe(String fallback) {
        String stderr = errors.toString(StandardCharsets.UTF_8).strip();
        return stderr.isEmpty() ? "the command in the pod has failed: " + fallback : stderr;
    }

    @Override
    public void close() {
        process.close();
    }
}
