package dev.ensembled.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.ensembled.e2e.harness.Build;
import dev.ensembled.e2e.harness.Command;
import dev.ensembled.e2e.harness.Ensemble;
import dev.ensembled.e2e.harness.EnsembleFile;
import dev.ensembled.e2e.harness.FailureReport;
import dev.ensembled.e2e.harness.GitRepo;
import dev.ensembled.e2e.harness.GitServer;
import dev.ensembled.e2e.harness.Helm;
import dev.ensembled.e2e.harness.TestCluster;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Installs, upgrades and uninstalls the chart with the real Helm. */
@Tag("kind")
class HelmIT {
    private static final String DAEMON_NAMESPACE = "e2e-helm-" + Long.toString(System.currentTimeMillis() / 1000, 36);
    private static final String NAMESPACE = DAEMON_NAMESPACE + "-zk";
    private static final String CRD = "zookeeperensembles.ensembled.dev";

    @RegisterExtension
    static final AfterTestExecutionCallback REPORT = test -> {
        if (test.getExecutionException().isPresent()) {
            FailureReport.write(DAEMON_NAMESPACE, "helm");
            FailureReport.write(NAMESPACE, "helm");
        }
    };

    private final Path directory = TestCluster.output().resolve("e2e").resolve(DAEMON_NAMESPACE);
    private final KubernetesClient client = TestCluster.connect();

    @BeforeAll
    static void lint() {
        Helm.helm("lint", "--strict", TestCluster.root().resolve("k8s").toString())
                .run();
    }

    @AfterEach
    void close() {
        for (String namespace : List.of(DAEMON_NAMESPACE, NAMESPACE)) {
            client.namespaces().withName(namespace).delete();
        }
        client.close();
    }

    @Test
    void anEnsembleOutlivesTheReleaseThatCreatedIt() throws IOException {
        EnsembleFile file = EnsembleFile.of(NAMESPACE, "any-name", 1);
        GitRepo repository = new GitRepo(directory.resolve("git"));
        repository.write(file.path(), file.yaml()).push("Begin");
        Command.of("cp", "-r", TestCluster.root().resolve("k8s").toString(), directory.toString())
                .run();
        try (GitServer git = new GitServer(repository);
                Ensemble ensemble = new Ensemble(client, file)) {
            // When the chart is installed with a repository URL
            int colon = TestCluster.image().lastIndexOf(':');
            helm(
                    "install",
                    "--create-namespace",
                    "--take-ownership", // other scenarios also apply the CRD
                    "--set=repository=" + git.url(),
                    "--set=namespaces={" + NAMESPACE + "}",
                    "--set=image.repository=" + TestCluster.image().substring(0, colon),
                    "--set=image.tag=" + TestCluster.image().substring(colon + 1));
            // Then its ensemble is created in a new namespace
            await("the ensemble is ready").atMost(Duration.ofMinutes(3)).until(() -> ensemble.condition("Ready")
                    .equals("True"));
            assertThat(client.namespaces()
                            .withName(NAMESPACE)
                            .get()
                            .getMetadata()
                            .getLabels())
                    .containsEntry("pod-security.kubernetes.io/enforce", "restricted");
            Map<String, String> pods = ensemble.pods().uids();

            // When the release is upgraded to a chart with a different CRD and scaled to two replicas
            addTestLabel(directory.resolve("k8s/base/crd.yaml"));
            helm("upgrade", "--reset-then-reuse-values", "--set=replicas=2");
            // Then the CRD is upgraded, and no daemon without leader election ran alongside the new ones
            assertThat(crdLabels()).containsEntry("ensembled.dev/test", DAEMON_NAMESPACE);
            assertThat(deployment().getStatus().getReadyReplicas()).isEqualTo(2);
            assertThat(deployment().getSpec().getStrategy().getType()).isEqualTo("Recreate");

            // When the release is uninstalled
            Helm.helm("uninstall", "ensembled", "--namespace", DAEMON_NAMESPACE, "--wait")
                    .run();
            // Then the daemon is gone but the ensemble keeps serving
            assertThat(deployment()).isNull();
            assertThat(crdLabels()).isNotEmpty();
            assertThat(ensemble.resource()).isNotNull();
            assertThat(ensemble.pods().uids()).isEqualTo(pods).hasSize(1);
            assertThat(ensemble.podsInState("leading - broadcast")).hasSize(1);
            assertThat(client.secrets()
                            .inNamespace(NAMESPACE)
                            .withName("any-name-super")
                            .get())
                    .isNotNull();
        }
    }

    @Tag("long")
    @EnabledIf(
            value = "hasPreviousChart",
            disabledReason =
                    "the previous release is not in target/previous: .ci/former previous builds it from the Git history")
    @Test
    void thePreviousChartIsUpgradedWithItsValues() {
        String home = DAEMON_NAMESPACE + "-previous";
        String namespace = home + "-zk";
        try {
            // Given the previous chart without its CRD, which would break other scenarios; no pod needs to run
            Helm.helm(
                            "install",
                            "ensembled",
                            Build.PREVIOUS.root().resolve("k8s").toString(),
                            "--namespace",
                            home)
                    .and("--create-namespace", "--set=definition=false,replicas=2,pod.nodeSelector.none=none")
                    .and("--set=namespaces={" + namespace + "}")
                    .run();
            String lease = client.leases()
                    .inNamespace(home)
                    .withName("ensembled-leader")
                    .get()
                    .getMetadata()
                    .getUid();

            Helm.helm("upgrade", "ensembled", TestCluster.root().resolve("k8s").toString(), "--namespace", home)
                    .and("--reuse-values", "--set=networkPolicy.egress[0].ports[0].port=3128")
                    .run();

            assertThat(TestCluster.kubectl(
                                    "get",
                                    "networkpolicy/ensembled",
                                    "lease/ensembled-leader",
                                    "-n",
                                    home,
                                    "-o",
                                    "yaml")
                            .run())
                    .contains("port: 5353", "port: 3128", "uid: " + lease);
            assertThat(client.namespaces()
                            .withName(namespace)
                            .get()
                            .getMetadata()
                            .getLabels())
                    .containsEntry("pod-security.kubernetes.io/enforce", "restricted");
        } finally {
            Helm.helm("uninstall", "ensembled", "--namespace", home, "--ignore-not-found")
                    .run();
            List.of(home, namespace)
                    .forEach(name -> client.namespaces().withName(name).delete());
        }
    }

    static boolean hasPreviousChart() {
        return Files.exists(Build.PREVIOUS.root().resolve("k8s/Chart.yaml"));
    }

    private void helm(String command, String... arguments) {
        List<String> commandLine = new ArrayList<>(
                List.of(command, "ensembled", directory.resolve("k8s").toString(), "--namespace", DAEMON_NAMESPACE));
        commandLine.addAll(List.of("--wait", "--force-conflicts"));
        commandLine.addAll(List.of(arguments));
        Helm.helm(commandLine.toArray(String[]::new))
                .within(Duration.ofMinutes(3))
                .run();
    }

    private static void addTestLabel(Path crdFile) throws IOException {
        String name = "  name: \"" + CRD + "\"\n";
        String text = Files.readString(crdFile);
        assertThat(text).contains(name);
        Files.writeString(
                crdFile, text.replace(name, name + "  labels: {ensembled.dev/test: " + DAEMON_NAMESPACE + "}\n"));
    }

    private Map<String, String> crdLabels() {
        return client.apiextensions()
                .v1()
                .customResourceDefinitions()
                .withName(CRD)
                .get()
                .getMetadata()
                .getLabels();
    }

    private Deployment deployment() {
        return client.apps()
                .deployments()
                .inNamespace(DAEMON_NAMESPACE)
                .withName("ensembled")
                .get();
    }
}
