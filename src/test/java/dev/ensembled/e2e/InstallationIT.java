package dev.ensembled.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.ensembled.e2e.harness.EnsembleFile;
import dev.ensembled.e2e.harness.NamespacedInstallation;
import dev.ensembled.e2e.harness.Stage;
import dev.ensembled.e2e.harness.TestCluster;
import io.fabric8.kubernetes.api.model.authorization.v1.SubjectAccessReview;
import io.fabric8.kubernetes.api.model.authorization.v1.SubjectAccessReviewBuilder;
import io.fabric8.kubernetes.client.LocalPortForward;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that the API server accepts the manifests in k8s/ and that the daemon has exactly the permissions it needs.
 */
@Tag("kind")
class InstallationIT {
    @RegisterExtension
    static final Stage STAGE = new Stage("install").withoutNetworkAccess();

    @Test
    void clusterWideOverlayIsAccepted() throws IOException {
        // Given the overlay in an existing namespace
        Path overlay = TestCluster.output().resolve("e2e").resolve(STAGE.namespace() + "-cluster");
        Files.createDirectories(overlay);
        Files.writeString(
                overlay.resolve("kustomization.yaml"),
                "namespace: %s%nresources: [%s]%n"
                        .formatted(
                                STAGE.namespace(),
                                overlay.relativize(TestCluster.root().resolve("k8s/overlays/cluster"))));
        // When the API server validates it (dry run)
        String output = TestCluster.kubectl(
                        "apply", "--server-side", "--force-conflicts", "--dry-run=server", "-k", overlay.toString())
                .run();
        // Then it is accepted, with permissions in all namespaces
        assertThat(output)
                .contains("clusterrole.rbac.authorization.k8s.io/ensembled")
                .contains("clusterrolebinding.rbac.authorization.k8s.io/ensembled")
                .contains("deployment.apps/ensembled");
    }

    @ParameterizedTest
    @CsvSource({
        "get,    '',            secrets,                true",
        "list,   '',            secrets,                false",
        "delete, '',            secrets,                false",
        "patch,  '',            persistentvolumeclaims, true",
        "create, '',            persistentvolumeclaims, true",
        "delete, '',            persistentvolumeclaims, false",
        "patch,  '',            pods,                   true",
        "create, '',            pods,                   true",
        "delete, '',            pods,                   true",
        "patch,  apps,          statefulsets,           true",
        "update, apps,          statefulsets,           false",
        "get,    apps,          controllerrevisions,    true",
        "patch,  ensembled.dev, zookeeperensembles,     true",
        "get,    '',            events,                 true",
    })
    void daemonHasExactlyThePermissionsItNeedsInItsNamespace(
            String verb, String group, String resource, boolean expected) {
        assertThat(isAllowed(STAGE.namespace(), verb, group, resource)).isEqualTo(expected);
    }

    @Test
    void daemonHasNoPermissionsInOtherNamespaces() {
        assertThat(isAllowed("default", "get", "", "pods")).isFalse();
        assertThat(isAllowed("default", "patch", "apps", "statefulsets")).isFalse();
    }

    @Test
    void recommendedOverlayRunsEnsemblesOfAnyNameWithPermissionsOnlyInItsNamespaces() {
        String daemonNamespace = STAGE.namespace() + "-home";
        String dedicated = STAGE.namespace() + "-a";
        String shared = STAGE.namespace() + "-b";
        try (NamespacedInstallation daemon =
                new NamespacedInstallation(STAGE.client(), daemonNamespace, dedicated, shared, "pinot-zk")) {
            // When an ensemble is applied in each namespace, plus a third whose Secret is not listed in the shared
            // namespace's Role
            apply(dedicated, "any-name");
            apply(shared, "pinot-zk");
            apply(shared, "forgotten");
            // Then the first two become ready using only the namespaced Roles
            awaitReady(dedicated, "any-name");
            awaitReady(shared, "pinot-zk");
            // And the third one's missing permission is reported with a suggested fix
            await("the missing permission is reported")
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(daemon.health())
                            .contains("forgotten-super", "Add this permission to the daemon's Role"));
            String blocked = "--for=jsonpath={.status.rollout.gate}=refused-by-api";
            TestCluster.kubectl("wait", "-n", shared, "zke/forgotten", blocked, "--timeout=60s")
                    .within(Duration.ofMinutes(2))
                    .run();
            // And the daemon has no other permissions
            assertThat(isAllowed(daemon.user(), shared, "get", "", "secrets", "pinot-zk-super"))
                    .isTrue();
            assertThat(isAllowed(daemon.user(), shared, "get", "", "secrets", "another"))
                    .isFalse();
            assertThat(isAllowed(daemon.user(), shared, "patch", "", "secrets", "another"))
                    .isFalse();
            for (String namespace : List.of(dedicated, shared)) {
                assertThat(isAllowed(daemon.user(), namespace, "list", "", "secrets", ""))
                        .isFalse();
                assertThat(isAllowed(
                                daemon.user(), namespace, "delete", "", "persistentvolumeclaims", "data-pinot-zk-0"))
                        .isFalse();
            }
            for (String otherNamespace : List.of(daemonNamespace, "default", "kube-system")) {
                assertThat(isAllowed(daemon.user(), otherNamespace, "get", "", "secrets", "pinot-zk-super"))
                        .isFalse();
                assertThat(isAllowed(daemon.user(), otherNamespace, "patch", "apps", "statefulsets", "pinot-zk"))
                        .isFalse();
                assertThat(isAllowed(daemon.user(), otherNamespace, "list", "", "pods", ""))
                        .isFalse();
            }
            // And a newly granted permission takes effect without a restart
            String rule = "{\"apiGroups\":[\"\"],\"resources\":[\"secrets\"],\"resourceNames\":[\"forgotten-super\"],"
                    + "\"verbs\":[\"get\",\"patch\"]}";
            TestCluster.kubectl(
                            "patch",
                            "-n",
                            shared,
                            "role/ensembled",
                            "--type=json",
                            "-p",
                            "[{\"op\":\"add\",\"path\":\"/rules/-\",\"value\":" + rule + "}]")
                    .run();
            awaitReady(shared, "forgotten");
        }
    }

    private static void awaitReady(String namespace, String name) {
        TestCluster.kubectl("wait", "-n", namespace, "zke/" + name, "--for=condition=Ready", "--timeout=120s")
                .within(Duration.ofMinutes(3))
                .run();
    }

    private static void apply(String namespace, String name) {
        STAGE.client()
                .load(new ByteArrayInputStream(
                        new EnsembleFile(namespace, name, STAGE.file(name, 1).spec())
                                .yaml()
                                .getBytes(StandardCharsets.UTF_8)))
                .serverSideApply();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/api/ensembles", "/q/health", "/q/health/well"})
    void otherPodsCannotReadTheWebUiOrTheHealthDetails(String path) {
        assertThat(STAGE.daemon().get(path)).contains("kubectl port-forward").doesNotContain("git source");
    }

    @ParameterizedTest
    @ValueSource(strings = {"live", "ready", "started"})
    void otherPodsSeeOnlyTheProbeStatus(String probe) {
        assertThat(STAGE.daemon().get("/q/health/" + probe)).isEqualTo("{\"status\": \"UP\"}\n");
    }

    @Test
    void portForwardGivesFullAccess() throws Exception {
        String pod = STAGE.daemon().pod().orElseThrow().getMetadata().getName();
        try (LocalPortForward forward = STAGE.client()
                .pods()
                .inNamespace(STAGE.namespace())
                .withName(pod)
                .portForward(8080)) {
            assertThat(get(forward, "/")).contains("No ensembles yet");
            assertThat(get(forward, "/q/health/well")).contains("git source");
        }
    }

    private static String get(LocalPortForward forward, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + forward.getLocalPort() + path);
        HttpRequest request =
                HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(20)).build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static boolean isAllowed(String namespace, String verb, String group, String resource) {
        return isAllowed(
                "system:serviceaccount:" + STAGE.namespace() + ":ensembled", namespace, verb, group, resource, "");
    }

    private static boolean isAllowed(
            String user, String namespace, String verb, String group, String resource, String name) {
        SubjectAccessReview review = new SubjectAccessReviewBuilder()
                .withNewSpec()
                .withUser(user)
                .withNewResourceAttributes()
                .withNamespace(namespace)
                .withVerb(verb)
                .withGroup(group)
                .withResource(resource)
                .withName(name)
                .endResourceAttributes()
                .endSpec()
                .build();
        return STAGE.client()
                .authorization()
                .v1()
                .subjectAccessReview()
                .create(review)
                .getStatus()
                .getAllowed();
    }
}
