package dev.ensembled.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ensembled.e2e.harness.Ensemble;
import dev.ensembled.e2e.harness.EnsembleFile;
import dev.ensembled.e2e.harness.Stage;
import dev.ensembled.e2e.harness.TestCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** The daemon is upgraded but the CRD is not, so the API server prunes a field from every status. */
@Tag("long")
@Isolated
class EarlierDefinitionIT {
    private static final String CRD = "zookeeperensembles.ensembled.dev";
    private static final String FIELD = "/spec/versions/%d/schema/openAPIV3Schema/properties/status/properties/%s";

    @RegisterExtension
    static final Stage STAGE = new Stage("earlier");

    @Test
    void ensembleIsCreatedAndRestartedAndPublishesItsConnectionStrings() {
        rename("connection", "unknown");
        try {
            EnsembleFile file = STAGE.file("search", 1);
            Ensemble ensemble = STAGE.create(file);
            STAGE.awaitSettled(ensemble, STAGE.push(file.maxClientConnections(71)));

            assertThat(ensemble.status("connection")).isEmpty();
            assertThat(STAGE.configMap("search-connection")).containsKeys("service", "servers");
            assertThat(STAGE.daemon().log()).doesNotContain("expected the status that this cycle is based on");
        } finally {
            rename("unknown", "connection");
        }
    }

    private static void rename(String field, String name) {
        List<String> moves = Stream.of(0, 1)
                .map(version -> "{\"op\": \"move\", \"from\": \"%s\", \"path\": \"%s\"}"
                        .formatted(FIELD.formatted(version, field), FIELD.formatted(version, name)))
                .toList();
        TestCluster.kubectl("patch", "crd", CRD, "--type=json", "--patch", moves.toString())
                .run();
    }
}
