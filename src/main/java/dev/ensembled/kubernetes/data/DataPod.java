package dev.ensembled.kubernetes.data;

import dev.ensembled.backup.EvictedException;
import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.kubernetes.client.ApiFailure;
import dev.ensembled.kubernetes.observe.PodPhase;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.PodResource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/** One pod that copies or replaces data, from its creation until it is gone. */
record DataPod(KubernetesClient client, Pod pod) {
    private static final Logger LOG = Logger.getLogger(DataPod.class);
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final Duration GONE_WITHIN = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 500;

    /** Makes a call whose failure a person should know. */
    static <T> T calling(String doing, Supplier<T> call) throws IOException {
        try {
            return call.get();
        } catch (KubernetesClientException e) {
            throw new IOException(doing + ": " + new ApiFailure(e).explained(), e);
        }
    }

    /** Waits until the container with the data is ready; others may wait for a server. How long its work takes is up to the pod, but not how long it takes to begin. */
    void awaitReady() throws IOException, InterruptedException {
        long began = System.nanoTime();
        String held = "";
        while (System.nanoTime() - began < PATIENCE.toNanos()) {
            try {
                Pod now = resource().get();
                if (isRemoved(now)) {
                    throw evicted();
                }
                Optional<String> end = end(now);
                if (end.isPresent()) {
                    throw new IOException(end.get());
                }
                if (isReady(now)) {
                    return;
                }
                held = waiting(now);
            } catch (KubernetesClientException e) {
                held = new ApiFailure(e).explained();
            }
            if (held.isEmpty()) {
                began = System.nanoTime();
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw new IOException(name() + " does not start: " + held);
    }

    /** A command in a pod that is being removed fails in many ways, none of which names that cause. */
    IOException explain(IOException failure) {
        try {
            return isRemoved(resource().get()) ? evicted() : failure;
        } catch (KubernetesClientException e) {
            return failure;
        }
    }

    private static boolean isRemoved(Pod now) {
        return now == null || now.getMetadata().getDeletionTimestamp() != null;
    }

    private EvictedException evicted() {
        return new EvictedException(name() + " was evicted or deleted before it finished");
    }

    private static boolean isReady(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .anyMatch(container -> container.getName().equals(DataPods.SERVER) && container.getReady());
    }

    /** Returns why the pod has not begun to work; empty if it works. */
    private static String waiting(Pod pod) {
        PodPhase seen = PodPhase.of(pod, Instant.now());
        return switch (seen.phase()) {
            case RUNNING -> "";
            default -> seen.reason() + (seen.message().isEmpty() ? "" : ": " + seen.message());
        };
    }

    /** Returns why the pod has ended: the last words of its script, or what Kubernetes says. */
    static Optional<String> end(Pod pod) {
        List<ContainerStateTerminated> ended = pod.getStatus().getContainerStatuses().stream()
                .filter(container -> container.getName().equals(DataPods.SERVER))
                .map(container -> container.getState().getTerminated())
                .filter(Objects::nonNull)
                .toList();
        // A sidecar that was injected keeps the pod running.
        if (ended.isEmpty() && !"Failed".equals(pod.getStatus().getPhase())) {
            return Optional.empty();
        }
        Stream<String> words = ended.stream().map(DataPod::lastWords);
        return Stream.concat(Stream.ofNullable(pod.getStatus().getMessage()), words)
                .filter(text -> !text.isBlank())
                .findFirst()
                .or(() -> Optional.of("pod " + pod.getMetadata().getName() + " failed"));
    }

    private static String lastWords(ContainerStateTerminated end) {
        String words = Objects.requireNonNullElse(end.getMessage(), "").strip();
        return words.isEmpty() ? end.getReason() + ", exit code " + end.getExitCode() : words;
    }

    /** Starts a process in the pod. */
    PodProcess run(String... command) throws IOException {
        try {
            return PodProcess.start(resource().inContainer(DataPods.SERVER), command);
        } catch (IOException e) {
            throw explain(e);
        }
    }

    /** Returns what a short command writes. */
    String output(String... command) throws IOException, InterruptedException {
        try (PodProcess process = run(command)) {
            byte[] block = new byte[1024];
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            for (int read = process.read(block, 0, block.length); read >= 0; ) {
                output.write(block, 0, read);
                read = process.read(block, 0, block.length);
            }
            process.await();
            return output.toString(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw explain(e);
        }
    }

    /** Deletes the pod, and waits until it has ended: no other one may use its volumes before. */
    void delete() throws IOException {
        // An interrupted thread cannot call the API server.
        boolean interrupted = Thread.interrupted();
        try {
            calling("delete " + name(), () -> resource().delete());
            calling(name() + " has not ended", () -> resource()
                    .waitUntilCondition(Objects::isNull, GONE_WITHIN.toSeconds(), TimeUnit.SECONDS));
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Deletes the pod if that is possible now; otherwise the next call for the ensemble does it, or Kubernetes ends it. */
    void release() {
        try {
            delete();
        } catch (IOException e) {
            LogEntry.of("a pod that worked on a backup remains")
                    .with(LogKey.NAME, name())
                    .with(LogKey.REASON, e.getMessage())
                    .warn(LOG);
        }
    }

    private String name() {
        return "pod " + pod.getMetadata().getName();
    }

    private PodResource resource() {
        return client.pods()
                .inNamespace(pod.getMetadata().getNamespace())
                .withName(pod.getMetadata().getName());
    }
}
