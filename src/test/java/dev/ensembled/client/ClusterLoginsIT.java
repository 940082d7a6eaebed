package dev.ensembled.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ensembled.Polling;
import dev.ensembled.kubernetes.client.ClusterCache;
import dev.ensembled.kubernetes.client.KubernetesClients;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.authentication.TokenRequestBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests users with and without permissions. The administrator credentials in the environment stand in for the daemon's
 * own credentials.
 */
@Tag("api-server")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterLoginsIT {
    private static final String RESOURCE =
            """
            apiVersion: ensembled.dev/v1beta1
            kind: ZooKeeperEnsemble
            metadata: {name: kafka}
            spec: {version: 3.9.5, voters: 3, rollout: {approval: Always}}
            """;
    private static final String AWAITING_APPROVAL =
            """
            {"status": {"observedGeneration": 1, "conditions": [
              {"type": "Ready", "status": "False", "reason": "Approval", "message": "member 2 waits for approval"}],
             "rollout": {"gate": "approval", "since": "2026-11-27T10:00:00Z", "outdated": 1}}}
            """;

    private final KubernetesClient admin = KubernetesClients.create(Config.autoConfigure(null));
    private final String namespace = "it-" + UUID.randomUUID().toString().substring(0, 8);
    private final EnsembleId kafka = new EnsembleId(namespace, "kafka");
    private final Logins logins = new ClusterLogins(admin);

    @BeforeAll
    void setUp() throws IOException {
        try (InputStream crd = Files.newInputStream(
                Path.of(System.getProperty("ensembled.root", "..")).resolve("k8s/base/crd.yaml"))) {
            admin.load(crd)
                    .items()
                    .forEach(item -> admin.resource(item).forceConflicts().serverSideApply());
        }
        admin.resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(namespace)
                        .endMetadata()
                        .build())
                .create();
        admin.load(new ByteArrayInputStream(RESOURCE.getBytes(StandardCharsets.UTF_8)))
                .inNamespace(namespace)
                .create();
        resource().subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), AWAITING_APPROVAL);
        admin.resource(new RoleBuilder()
                        .withNewMetadata()
                        .withNamespace(namespace)
                        .withName("operator")
                        .endMetadata()
                        .addNewRule()
                        .withApiGroups("ensembled.dev")
                        .withResources("zookeeperensembles")
                        .withVerbs("get", "patch")
                        .endRule()
                        .build())
                .create();
        admin.resource(new RoleBindingBuilder()
                        .withNewMetadata()
                        .withNamespace(namespace)
                        .withName("operator")
                        .endMetadata()
                        .withNewRoleRef("rbac.authorization.k8s.io", "Role", "operator")
                        .addNewSubject()
                        .withKind("ServiceAccount")
                        .withName("operator")
                        .withNamespace(namespace)
                        .endSubject()
                        .build())
                .create();
    }

    @AfterAll
    void tearDown() {
        admin.namespaces().withName(namespace).delete();
        admin.close();
    }

    private Resource<GenericKubernetesResource> resource() {
        return admin.genericKubernetesResources(ClusterCache.RESOURCE)
                .inNamespace(namespace)
                .withName("kafka");
    }

    private Map<String, String> annotations() {
        Map<String, String> found = resource().get().getMetadata().getAnnotations();
        return found == null ? Map.of() : found;
    }

    private String token(String account) {
        admin.resource(new ServiceAccountBuilder()
                        .withNewMetadata()
                        .withNamespace(namespace)
                        .withName(account)
                        .endMetadata()
                        .build())
                .create();
        return admin.serviceAccounts()
                .inNamespace(namespace)
                .withName(account)
                .tokenRequest(new TokenRequestBuilder().withNewSpec().endSpec().build())
                .getStatus()
                .getToken();
    }

    @Test
    void requestsUseTheUsersPermissions() {
        try (AuthenticatedUser operator = logins.login(token("operator")).orElseThrow()) {
            assertThat(operator.name()).isEqualTo("system:serviceaccount:" + namespace + ":operator");
            assertThat(operator.mayRequest(kafka)).isTrue();
            assertThat(operator.mayRequest(new EnsembleId("default", "kafka"))).isFalse();

            Ensembles ensembles = operator.ensembles(namespace);
            RolloutRequests requests = new RolloutRequests(ensembles, Clock.systemUTC());
            requests.approve(ensembles.get("kafka"), ApprovedRestarts.ALL);
            requests.pause(ensembles.get("kafka"), "audit");
        }

        assertThat(annotations())
                .containsEntry("ensembled.dev/approve", "1")
                .hasEntrySatisfying("ensembled.dev/paused", value -> assertThat(value)
                        .startsWith("system:serviceaccount:" + namespace + ":operator at "));
        assertThat(resource().get().getMetadata().getManagedFields())
                .anySatisfy(entry -> assertThat(entry.getManager()).isEqualTo("ensembled-page"));
    }

    @Test
    void apiServerRejectsAUserWithoutPermissions() {
        try (AuthenticatedUser reader = logins.login(token("reader")).orElseThrow()) {
            assertThat(reader.mayRequest(kafka)).isFalse();
            assertThatThrownBy(() -> reader.ensembles(namespace).get("kafka"))
                    .isInstanceOf(TargetException.class)
                    .hasMessageContaining("is forbidden")
                    .hasMessageContaining("Ask for RBAC permission to get, list and patch zookeeperensembles");
        }
    }

    /** The client must not fall back to the administrator credentials in the environment. */
    @Test
    void invalidTokenGrantsNoPermissions() {
        assertThat(logins.login("no-token")).isEmpty();

        try (AuthenticatedUser deletedUser = logins.login(token("gone")).orElseThrow()) {
            admin.serviceAccounts().inNamespace(namespace).withName("gone").delete();
            // The API server caches an authentication result for a few seconds
            Polling.within(Duration.ofMinutes(1)).untilAsserted(() -> assertThatThrownBy(
                            () -> deletedUser.ensembles(namespace).get("kafka"))
                    .isInstanceOf(TargetException.class)
                    .hasMessageContaining("Log in again"));
            assertThat(deletedUser.mayRequest(kafka)).isFalse();
        }
    }
}
