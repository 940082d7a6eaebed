package dev.ensembled;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import dev.ensembled.local.store.LocalStore;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * The training run for the CLI's class data sharing (CDS) archive: runs some commands once, so that the archive
 * contains their classes. The commands read the sample repository and a small embedded HTTP server, and their output is
 * discarded.
 */
final class ArchiveTraining {
    private static final String SAMPLE_LIST =
            """
            {"items": [{"metadata": {"namespace": "a", "name": "b", "generation": 1}, "spec": {"version": "3.9.5", "voters": 1},
             "status": {"observedGeneration": 1, "conditions": [{"type": "Ready", "status": "False", "message": "m"}],
             "members": [{"id": 1}], "rollout": {"gate": "budget", "since": "2026-01-01T00:00:00Z"}}}]}
            """;

    private ArchiveTraining() {}

    /** Takes the path of the sample repository. */
    public static void main(String... args) throws Exception {
        Path workDir = Files.createTempDirectory("ensembled-archive");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try {
            serve(server);
            String apiUrl = "http://127.0.0.1:" + server.getAddress().getPort();
            String kubeconfig = writeKubeconfig(workDir, apiUrl).toString();
            populateStore(workDir);
            // Connections to a real cluster use TLS.
            SSLContext.getDefault().createSSLEngine().getSupportedCipherSuites();
            for (List<String> command : List.of(
                    List.of("--help"),
                    List.of("get", "--help"),
                    List.of("statsu"),
                    List.of("validate", args[0]),
                    List.of("validate", "-o", "json", args[0]),
                    List.of("render", args[0]),
                    List.of("plan", "--server", apiUrl, args[0]),
                    List.of("get", "-A", "--kubeconfig", kubeconfig),
                    List.of("get", "-A", "-o", "yaml", "--kubeconfig", kubeconfig),
                    List.of("status", "b", "-n", "a", "--kubeconfig", kubeconfig),
                    List.of("history", "b", "-n", "a", "--kubeconfig", kubeconfig),
                    List.of("get", "--dir", workDir.toString()),
                    List.of("status", "b", "--dir", workDir.toString()),
                    List.of("complete", "--", "status", "--kubeconfig", kubeconfig, ""),
                    List.of("pause", "b", "--dir", workDir.toString()))) {
                run(command);
            }
        } finally {
            server.stop(0);
            delete(workDir);
        }
    }

    private static void populateStore(Path dir) throws IOException {
        ZooKeeperEnsemble resource =
                new ObjectMapper().readerFor(ZooKeeperEnsemble.class).readValue(sampleResource());
        LocalStore store = new LocalStore(dir, Clock.systemUTC());
        store.accept(resource, new SourceStatus("1", "f", "Synced", null, "https://git", "here"));
        store.writeStatus(resource.id(), EnsembleStatus.empty(), resource.getStatus());
    }

    private static void delete(Path dir) throws IOException {
        try (Stream<Path> paths = Files.walk(dir)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static void run(List<String> command) {
        PrintWriter discard = new PrintWriter(PrintWriter.nullWriter());
        String[] arguments = command.toArray(String[]::new);
        Ensembled.commandLine(arguments).setOut(discard).setErr(discard).execute(arguments);
    }

    private static String sampleResource() {
        return SAMPLE_LIST.substring(SAMPLE_LIST.indexOf('[') + 1, SAMPLE_LIST.lastIndexOf(']'));
    }

    private static void serve(HttpServer server) {
        server.createContext("/", exchange -> {
            byte[] body = (exchange.getRequestURI().getPath().endsWith("/b") ? sampleResource() : SAMPLE_LIST)
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    private static Path writeKubeconfig(Path workDir, String apiUrl) throws IOException {
        return Files.writeString(
                workDir.resolve("kubeconfig"),
                """
                apiVersion: v1
                kind: Config
                current-context: c
                contexts: [{name: c, context: {cluster: c, user: u}}]
                clusters: [{name: c, cluster: {server: "API"}}]
                users: [{name: u, user: {token: none}}]
                """
                        .replace("API", apiUrl));
    }
}
