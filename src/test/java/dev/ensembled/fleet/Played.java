package dev.ensembled.fleet;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Everything behind the API server that this process simulates: nodes, volumes, kubelets and servers. */
record Played(PlayedNodes nodes, PlayedVolumes volumes, PlayedServers servers, PlayedKubelet kubelet)
        implements AutoCloseable {

    static Played on(KubernetesClient client, Path directory) {
        PlayedServers servers = new PlayedServers(directory);
        return new Played(
                new PlayedNodes(client), new PlayedVolumes(client), servers, new PlayedKubelet(client, servers));
    }

    /**
     * Retries a request that deletes a collection, because deleting thousands of objects exceeds the request timeout.
     */
    static void deleteAll(Runnable request) {
        await("the objects are deleted")
                .atMost(Duration.ofMinutes(30))
                .ignoreExceptionsInstanceOf(KubernetesClientException.class)
                .untilAsserted(request::run);
    }

    @Override
    public void close() throws IOException {
        kubelet.close();
        servers.close();
        volumes.close();
        nodes.close();
    }
}
