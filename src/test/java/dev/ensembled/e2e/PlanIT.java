package dev.ensembled.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ensembled.cli.CommandRun;
import dev.ensembled.e2e.harness.Ensemble;
import dev.ensembled.e2e.harness.EnsembleFile;
import dev.ensembled.e2e.harness.FilePlan;
import dev.ensembled.e2e.harness.Freeze;
import dev.ensembled.e2e.harness.Stage;
import dev.ensembled.e2e.harness.TestCluster;
import io.fabric8.kubernetes.client.LocalPortForward;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Plans a change before pushing it, and verifies that the rollout matches the plan. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("kind")
class PlanIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @RegisterExtension
    static final Stage STAGE = new Stage("plan", "api-access");

    @TempDir
    Path clone;

    private static EnsembleFile file;
    private static Ensemble ensemble;

    @BeforeAll
    static void create() {
        file = STAGE.file("kafka", 3);
        ensemble = STAGE.createWithMovedLeader(file);
    }

    private FilePlan plan(EnsembleFile proposed, String... options) {
        return FilePlan.of(clone, proposed, options);
    }

    private FilePlan planViaPortForward(EnsembleFile proposed) {
        return FilePlan.viaPortForward(STAGE, clone, proposed);
    }

    @Test
    @Order(0)
    void imageOfADifferentVersionIsRejectedByThePlanAndByTheDaemon() {
        EnsembleFile next = file.with("image: docker.io/library/zookeeper:3.8.6");
        Object template = ensemble.statefulSet().getSpec().getTemplate();
        Instant start = Instant.now();

        FilePlan plan = planViaPortForward(next);
        STAGE.push(next);

        assertThat(plan.restarts()).isEmpty();
        assertThat(plan.ensemble().path("ending").toString()).contains("REFUSED", "spec.image has the tag 3.8.6");
        assertThat(STAGE.awaitStalled(ensemble, "Refused")).contains("spec.image has the tag 3.8.6");
        assertThat(ensemble.statefulSet().getSpec().getTemplate()).isEqualTo(template);
        STAGE.awaitSettled(ensemble, STAGE.push(file));
        assertThat(ensemble.pods().since(start).order()).isEmpty();
    }

    @Test
    @Order(1)
    void planThroughAPortForwardMatchesTheActualRestarts() {
        EnsembleFile next = file.maxClientConnections(91);

        FilePlan plan = planViaPortForward(next);
        Instant start = Instant.now();
        STAGE.awaitSettled(ensemble, STAGE.push(next));

        assertThat(plan.exitCode()).isEqualTo(2);
        assertThat(plan.restarts())
                .hasSize(3)
                .isEqualTo(ensemble.pods().since(start).order());
        assertThat(plan.ensemble().path("changes").findValuesAsText("path")).containsExactly("config.maxClientCnxns");
        assertThat(plan.evictions()).hasSize(3).allMatch(dryRun -> dryRun.path("allowed")
                .asBoolean());
        assertThat(plan.ensemble().path("ending").path("kind").asText()).isEqualTo("DONE");
        // Later plans include restart time estimates, and an unchanged file requires no restarts
        assertThat(planViaPortForward(file.maxClientConnections(92)).ensemble().findValues("expectedSeconds"))
                .hasSize(3);
        assertThat(planViaPortForward(next).exitCode()).isZero();
        // And the history lists the restarts in the same order
        String history = CommandRun.of(
                        "history", "kafka", "-n", STAGE.namespace(), "--kubeconfig", System.getenv("KUBECONFIG"))
                .out();
        assertThat(history.lines()
                        .filter(line -> line.contains("restart member"))
                        .map(line -> line.replaceFirst(".*restart member (\\d+).*", "$1"))
                        .map(member -> ensemble.pod(Integer.parseInt(member) - 1)))
                .isEqualTo(plan.restarts());
    }

    @Test
    @Order(2)
    void rejectedChangeIsReportedAndNothingIsStored() {
        long generation = ensemble.resource().getMetadata().getGeneration();

        FilePlan shrunk = planViaPortForward(file.with("storage: {size: 1Mi}"));

        assertThat(shrunk.exitCode()).isIn(1, 3);
        assertThat(ensemble.resource().getMetadata().getGeneration()).isEqualTo(generation);
    }

    @Test
    @Order(3)
    void tokenAccessIsLimitedByItsRole() throws IOException {
        String namespace = STAGE.namespace();
        TestCluster.kubectl("-n", namespace, "create", "serviceaccount", "ci").run();
        Path token = clone.resolve("token");
        Files.writeString(
                token,
                TestCluster.kubectl("-n", namespace, "create", "token", "ci").run());
        EnsembleFile next = file.maxClientConnections(93);
        try (LocalPortForward port = STAGE.client()
                .pods()
                .resource(STAGE.daemon().pod().orElseThrow())
                .portForward(8080)) {
            String[] options = {"--server", "http://127.0.0.1:" + port.getLocalPort(), "--token-file", token.toString()
            };

            FilePlan withoutAccess = plan(next, options);
            assertThat(withoutAccess.document().path("ensembles")).isEmpty();
            assertThat(withoutAccess.document().path("notes").toString()).contains(namespace);

            TestCluster.kubectl(
                            "-n",
                            namespace,
                            "create",
                            "rolebinding",
                            "plans",
                            "--clusterrole=ensembled-view",
                            "--serviceaccount=" + namespace + ":ci")
                    .run();
            await("the role is bound").atMost(TIMEOUT).untilAsserted(() -> assertThat(
                            plan(next, options).restarts())
                    .hasSize(3));

            Files.writeString(token, "garbage");
            CommandRun rejectedRun = CommandRun.of(
                    Stream.concat(Stream.of("plan", clone.resolve(next.path()).toString()), Stream.of(options))
                            .toArray());
            assertThat(rejectedRun.code()).isEqualTo(1);
            assertThat(rejectedRun.err()).contains("the token is not valid");
        }
    }

    @Test
    @Order(4)
    void planNamesThePdbThatWouldBlock() {
        Freeze.create(STAGE, ensemble);

        FilePlan plan = planViaPortForward(file.maxClientConnections(94));

        assertThat(plan.evictions()).hasSize(3).allSatisfy(dryRun -> {
            assertThat(dryRun.path("allowed").asBoolean()).isFalse();
            assertThat(dryRun.path("blockedBy").asText()).isEqualTo("budget");
            assertThat(dryRun.path("message").asText()).contains(Freeze.NAME);
        });
        JsonNode ending = plan.ensemble().path("ending");
        assertThat(ending.path("gate").asText()).isEqualTo("budget");
        assertThat(ending.path("reason").asText()).contains(Freeze.NAME);
        assertThat(plan.restarts()).isEmpty();
    }
}
