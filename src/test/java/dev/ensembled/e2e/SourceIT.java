package dev.ensembled.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.ensembled.e2e.harness.Ensemble;
import dev.ensembled.e2e.harness.EnsembleFile;
import dev.ensembled.e2e.harness.Stage;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An error in a commit affects only the ensemble with the invalid file, and never causes a deletion. */
@Tag("kind")
class SourceIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @RegisterExtension
    static final Stage STAGE = new Stage("source");

    private static EnsembleFile hbase;
    private static EnsembleFile pinot;
    private static Ensemble hbaseEnsemble;
    private static Ensemble pinotEnsemble;

    @BeforeAll
    static void create() {
        hbase = STAGE.file("hbase", 1).with("deletionPolicy: Delete");
        pinot = STAGE.file("pinot", 1);
        hbaseEnsemble = STAGE.create(hbase);
        pinotEnsemble = STAGE.create(pinot);
    }

    @AfterEach
    void repair() {
        STAGE.repository().write(hbase.path(), hbase.yaml());
        STAGE.push(pinot);
        await("both ensembles are synced again").atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(hbaseEnsemble.status("source", "state")).isEqualTo("Synced");
            assertThat(pinotEnsemble.status("source", "state")).isEqualTo("Synced");
            assertThat(pinotEnsemble.condition("Ready")).isEqualTo("True");
        });
    }

    @Test
    void invalidFileBlocksOnlyItsOwnEnsemble() {
        // When a commit breaks one file and changes another
        Map<String, String> uids = pinotEnsemble.pods().uids();
        STAGE.repository().write(pinot.path(), pinot.yaml().replace("voters: 1", "voters: many"));
        String commit = STAGE.push(hbase.maxClientConnections(91));
        // Then the valid file is rolled out
        STAGE.awaitSettled(hbaseEnsemble, commit);
        assertThat(hbaseEnsemble.everyServerHas("maxClientCnxns", "91")).isTrue();
        // And the other ensemble is unchanged, and reports the location of the error
        await("the invalid file is reported").atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(pinotEnsemble.status("source", "state")).isEqualTo("Held");
            assertThat(pinotEnsemble.status("source", "message")).contains(pinot.path() + ":8", "voters");
        });
        assertThat(pinotEnsemble.pods().uids()).isEqualTo(uids);
    }

    @Test
    void aRemovedFileLeavesItsEnsembleRunningAsAnOrphan() {
        // When an ensemble's file is removed from the repository
        Map<String, String> uids = pinotEnsemble.pods().uids();
        STAGE.repository().remove(pinot.path());
        STAGE.push(hbase);
        // Then the ensemble is orphaned but keeps running
        await("the ensemble is orphaned").atMost(TIMEOUT).untilAsserted(() -> assertThat(
                        pinotEnsemble.status("source", "state"))
                .isEqualTo("Orphaned"));
        STAGE.assertNoRestartsFor(Duration.ofSeconds(5), pinotEnsemble);
        assertThat(pinotEnsemble.pods().uids()).isEqualTo(uids);
        assertThat(pinotEnsemble.isServingAtLatestRevision()).isTrue();
    }

    @Test
    void emptiedRepositoryDoesNotEvenRemoveDeletableEnsembles() {
        // When all ensembles are removed from the repository at once
        Map<String, String> hbaseUids = hbaseEnsemble.pods().uids();
        Map<String, String> pinotUids = pinotEnsemble.pods().uids();
        STAGE.repository().remove("ensembles").push("Oops");
        STAGE.daemon().triggerFetch();
        // Then both keep running while their removal awaits confirmation
        await("the pending removals are reported").atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(pinotEnsemble.status("source", "state")).isEqualTo("RemovalPending");
            assertThat(hbaseEnsemble.status("source", "state")).isEqualTo("RemovalPending");
            assertThat(hbaseEnsemble.condition("RemovalPending")).isEqualTo("True");
        });
        STAGE.assertNoRestartsFor(Duration.ofSeconds(5), hbaseEnsemble);
        assertThat(hbaseEnsemble.pods().uids()).isEqualTo(hbaseUids);
        assertThat(pinotEnsemble.pods().uids()).isEqualTo(pinotUids);
        assertThat(hbaseEnsemble.isServingAtLatestRevision()).isTrue();
    }
}
