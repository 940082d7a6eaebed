package dev.ensembled.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ensembled.e2e.harness.Ensemble;
import dev.ensembled.e2e.harness.EnsembleFile;
import dev.ensembled.e2e.harness.ImageWebhook;
import dev.ensembled.e2e.harness.Stage;
import dev.ensembled.e2e.harness.TestCluster;
import dev.ensembled.kubernetes.store.SourceRecord;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Verifies that manual changes are reverted and that nothing is written when nothing has changed. */
@Tag("kind")
class DriftIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @RegisterExtension
    static final Stage STAGE = new Stage("drift");

    private static EnsembleFile file;
    private static Ensemble ensemble;

    @BeforeAll
    static void create() {
        file = STAGE.file("druid", 3).maxClientConnections(61);
        ensemble = STAGE.createWithMovedLeader(file);
    }

    @Test
    void changedOrDeletedServiceIsRestoredWithAnEvent() {
        Map<String, String> uids = ensemble.pods().uids();
        Resource<Service> service =
                STAGE.client().services().inNamespace(STAGE.namespace()).withName("druid");
        // When the Service port is changed manually
        service.edit(s -> s.edit()
                .editSpec()
                .withPorts(new ServicePortBuilder(s.getSpec().getPorts().get(0))
                        .withPort(9999)
                        .build())
                .endSpec()
                .build());
        // Then it is repaired and an Event identifies the field
        await("the port is restored").atMost(TIMEOUT).untilAsserted(() -> assertThat(
                        service.get().getSpec().getPorts())
                .singleElement()
                .satisfies(port -> assertThat(port.getPort()).isEqualTo(2181)));
        await("an Event").atMost(TIMEOUT).untilAsserted(() -> assertThat(events())
                .anySatisfy(message -> assertThat(message).contains("Service", "druid", "port")));
        // When the Service is deleted by hand, it is re-created
        String uid = service.get().getMetadata().getUid();
        service.delete();
        await("a new Service").atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(service.get()).isNotNull();
            assertThat(service.get().getMetadata().getUid()).isNotEqualTo(uid);
        });
        // And no server was restarted as a result
        assertThat(ensemble.pods().uids()).isEqualTo(uids);
    }

    private static List<String> events() {
        return STAGE.client().v1().events().inNamespace(STAGE.namespace()).list().getItems().stream()
                .filter(event -> event.getReason().equals("DriftRepaired"))
                .map(event -> event.getMessage())
                .toList();
    }

    @Test
    void changedStatefulSetIsRestoredWithoutARestart() {
        // When the pod template's image is changed manually
        Map<String, String> uids = ensemble.pods().uids();
        STAGE.client()
                .apps()
                .statefulSets()
                .inNamespace(STAGE.namespace())
                .withName("druid")
                .edit(set -> set.edit()
                        .editSpec()
                        .editTemplate()
                        .editSpec()
                        .editFirstContainer()
                        .withImage("docker.io/library/zookeeper:3.9.4")
                        .endContainer()
                        .endSpec()
                        .endTemplate()
                        .endSpec()
                        .build());
        // Then it is repaired
        await("the image is restored").atMost(TIMEOUT).untilAsserted(() -> assertThat(image())
                .endsWith(":3.9.5"));
        // And the servers, which never ran the other image, are not restarted
        STAGE.assertNoRestartsFor(Duration.ofSeconds(8), ensemble);
        assertThat(ensemble.pods().uids()).isEqualTo(uids);
        assertThat(ensemble.isServingAtLatestRevision()).isTrue();
    }

    @Test
    void networkPolicyExistsOnlyWhileEnabledInTheSpec() {
        Map<String, String> uids = ensemble.pods().uids();
        Resource<NetworkPolicy> policy = STAGE.client()
                .network()
                .v1()
                .networkPolicies()
                .inNamespace(STAGE.namespace())
                .withName("druid-network");
        // The test host must be allowed too, because the test queries the servers.
        String peers = "networkPolicy: {clients: [{podSelector: {matchLabels: {app: druid}}}, {ipBlock: {cidr: "
                + TestCluster.gitHost() + "/32}}]}";
        // When the spec limits who may connect
        STAGE.awaitSettled(ensemble, STAGE.push(file.with(peers)));
        // Then the policy exists and is re-created when a user deletes it
        policy.delete();
        await("the policy is restored").atMost(TIMEOUT).untilAsserted(() -> assertThat(policy.get())
                .isNotNull()
                .extracting(found -> found.getSpec().getIngress().get(1).getFrom())
                .asString()
                .contains("{app=druid}"));
        // And the policy is deleted when the field is removed, without any restart
        STAGE.awaitSettled(ensemble, STAGE.push(file));
        await("the policy is gone").atMost(TIMEOUT).until(() -> policy.get() == null);
        assertThat(ensemble.pods().uids()).isEqualTo(uids);
    }

    private static String image() {
        return ensemble.statefulSet()
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .get(0)
                .getImage();
    }

    @Test
    @Tag("long")
    void imageChangeIsDriftIfMadeByAUserButNotByAWebhook() throws Exception {
        try (ImageWebhook webhook = new ImageWebhook(STAGE.client(), STAGE.namespace())) {
            // When an ensemble is created in a namespace where a webhook rewrites images
            Ensemble rewritten = STAGE.create(STAGE.file("pinot", 1));
            // Then it settles with the rewritten image and stays settled
            assertThat(image("pinot-0")).isEqualTo("library/zookeeper:" + TestCluster.zooKeeperVersion());
            int rewrites = webhook.rewrites();
            STAGE.assertNoRestartsFor(Duration.ofSeconds(8), rewritten);
            assertThat(rewritten.condition("Ready")).isEqualTo("True");
            assertThat(webhook.rewrites())
                    .as("image rewrites (no controller should revert the image)")
                    .isPositive()
                    .isEqualTo(rewrites);
            // When a user changes the running pod's image, the pod is replaced by one with the right image
            String uid = rewritten.pods().uids().get("pinot-0");
            TestCluster.kubectl(
                            "set",
                            "image",
                            "--namespace",
                            STAGE.namespace(),
                            "pod/pinot-0",
                            "zookeeper=docker.io/library/zookeeper:no-such-version")
                    .run();
            await("the pod is replaced").atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                assertThat(rewritten.pods().uids().get("pinot-0")).isNotEqualTo(uid);
                assertThat(image("pinot-0")).isEqualTo("library/zookeeper:" + TestCluster.zooKeeperVersion());
                assertThat(rewritten.condition("Ready")).isEqualTo("True");
            });
        }
    }

    private static String image(String pod) {
        return STAGE.client()
                .pods()
                .inNamespace(STAGE.namespace())
                .withName(pod)
                .get()
                .getSpec()
                .getContainers()
                .get(0)
                .getImage();
    }

    @Test
    void removedArgoCdAndFluxOptOutIsRestored() {
        // Given all objects that Argo CD selects for an application named after the ensemble
        assertThat(listEnsembleObjects(
                        "statefulsets,services,configmaps,poddisruptionbudgets,secrets,persistentvolumeclaims,pods"))
                .hasSize(1 + 2 + 4 + 1 + 1 + 3 + 3)
                // Then Argo CD would not prune them, delete them or report them as out of sync, and Flux would ignore
                // them
                .allSatisfy(object -> assertThat(
                                object.path("metadata").path("annotations").toString())
                        .as(object.path("kind").asText())
                        .contains(
                                "\"argocd.argoproj.io/sync-options\":\"Prune=false,Delete=false\"",
                                "\"argocd.argoproj.io/compare-options\":\"IgnoreExtraneous\"",
                                "\"kustomize.toolkit.fluxcd.io/prune\":\"disabled\"",
                                "\"kustomize.toolkit.fluxcd.io/reconcile\":\"disabled\""));
        // When the annotation is removed from a PVC, it is restored
        String pvcCommand = "kubectl -n " + STAGE.namespace() + " %s pvc data-druid-0 %s";
        TestCluster.shell(pvcCommand.formatted("annotate", "argocd.argoproj.io/sync-options-"));
        await("the annotation is restored").atMost(TIMEOUT).untilAsserted(() -> assertThat(
                        TestCluster.shell(pvcCommand.formatted("get", "-o yaml")))
                .contains("argocd.argoproj.io/sync-options: Prune=false,Delete=false"));
    }

    private static List<JsonNode> listEnsembleObjects(String kinds) {
        List<JsonNode> objects = new ArrayList<>();
        try {
            new ObjectMapper()
                    .readTree(TestCluster.shell("kubectl -n " + STAGE.namespace() + " get " + kinds
                            + " -l app.kubernetes.io/instance=druid -o json"))
                    .path("items")
                    .forEach(objects::add);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
        return objects;
    }

    @Test
    void repositoryOverridesManualResourceEdits() {
        // When the spec is edited in the cluster
        ensemble.resourceHandle().edit(resource -> {
            Map<String, Object> spec = resource.get("spec");
            spec.put("config", Map.of("maxClientCnxns", "99"));
            return resource;
        });
        // Then the spec matches the repository again, and eventually so do the servers
        await("the spec is restored").atMost(TIMEOUT).untilAsserted(() -> assertThat(
                        ensemble.resource().<Object>get("spec", "config", "maxClientCnxns"))
                .hasToString("61"));
        await("the servers match the pushed spec")
                .atMost(TIMEOUT.multipliedBy(2))
                .untilAsserted(() -> {
                    assertThat(ensemble.condition("Ready")).isEqualTo("True");
                    assertThat(ensemble.everyServerHas("maxClientCnxns", "61")).isTrue();
                    assertThat(ensemble.isServingAtLatestRevision()).isTrue();
                });
    }

    @Test
    void noOpPushWritesNothing() {
        // Given a settled ensemble
        await("settled").atMost(TIMEOUT).until(() -> ensemble.condition("Ready").equals("True"));
        STAGE.assertNoRestartsFor(Duration.ofSeconds(3), ensemble);
        Map<String, String> versions = resourceVersions();
        // When a comment and an unrelated file are pushed and fetched
        int fetches = STAGE.git().packsServed();
        STAGE.repository()
                .write("README.md", "About these ensembles\n")
                .write(file.path(), "# For Druid\n" + file.yaml())
                .push("Explain");
        STAGE.daemon().triggerFetch();
        await("fetched").atMost(TIMEOUT).until(() -> STAGE.git().packsServed() > fetches);
        // Then none of the ensemble's objects or pods are modified
        await("nothing is written")
                .during(Duration.ofSeconds(8))
                .atMost(Duration.ofSeconds(12))
                .untilAsserted(() -> assertThat(resourceVersions()).isEqualTo(versions));
    }

    /** The resourceVersion of each object, except for the last-commit record, which changes on every push. */
    private static Map<String, String> resourceVersions() {
        Map<String, String> versions = new TreeMap<>();
        String namespace = STAGE.namespace();
        Stream.of(
                        STAGE.client().services().inNamespace(namespace).list().getItems(),
                        STAGE.client()
                                .configMaps()
                                .inNamespace(namespace)
                                .list()
                                .getItems(),
                        STAGE.client().pods().inNamespace(namespace).list().getItems(),
                        STAGE.client()
                                .apps()
                                .statefulSets()
                                .inNamespace(namespace)
                                .list()
                                .getItems(),
                        STAGE.client()
                                .policy()
                                .v1()
                                .podDisruptionBudget()
                                .inNamespace(namespace)
                                .list()
                                .getItems(),
                        List.of(ensemble.resource()))
                .<HasMetadata>flatMap(List::stream)
                .filter(object -> !object.getMetadata().getName().equals(SourceRecord.NAME))
                .forEach(object -> versions.put(
                        object.getKind() + "/" + object.getMetadata().getName(),
                        object.getMetadata().getResourceVersion()));
        return versions;
    }
}
