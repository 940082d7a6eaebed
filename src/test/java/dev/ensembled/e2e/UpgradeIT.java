package dev.ensembled.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.ensembled.common.certificate.TestAuthority;
import dev.ensembled.e2e.harness.Ensemble;
import dev.ensembled.e2e.harness.EnsembleFile;
import dev.ensembled.e2e.harness.PodHistory;
import dev.ensembled.e2e.harness.PodHistory.Takedown;
import dev.ensembled.e2e.harness.Report;
import dev.ensembled.e2e.harness.RollMeasurements;
import dev.ensembled.e2e.harness.RollUnderLoad;
import dev.ensembled.e2e.harness.Stage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests ZooKeeper upgrades. One server is upgraded and soaked first; the rest follow, with the leader last. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("kind")
class UpgradeIT {
    private static final Duration SOAK = Duration.ofSeconds(10);

    @RegisterExtension
    static final Stage STAGE = new Stage("upgrade");

    private static EnsembleFile file;
    private static Ensemble ensemble;

    @BeforeAll
    static void create() {
        // Uses TLS, to cover both connections between different versions and snapshot requests over HTTPS
        STAGE.applySecret("kafka-quorum-tls", new TestAuthority("servers").issue());
        file = STAGE.file("kafka", 3)
                .with("tls: {quorum: true}")
                .with("config: {admin.enableServer: 'true', admin.forceHttps: 'true'}")
                .with("rollout: {settle: 1s, progressDeadline: 60s, soak: " + SOAK.toSeconds() + "s}");
        ensemble = STAGE.createWithMovedLeader(file.with("version: 3.8.6"));
    }

    @Test
    @Order(1)
    void revertDuringTheUpgradeRestoresTheOldVersion() {
        assertThat(ensemble.everyServerRuns("3.8.6")).isTrue();
        try (RollUnderLoad load = new RollUnderLoad(ensemble.pods(), ensemble.clientAddress())) {
            load.begin();
            // Given one server that is soaking on the new version
            STAGE.push(file.with("version: 3.9.5"));
            await("the first server is upgraded").atMost(Duration.ofMinutes(4)).until(() -> ensemble.versions()
                    .containsValue("3.9.5"));
            // When the commit is reverted
            STAGE.awaitSettled(ensemble, STAGE.push(file.with("version: 3.8.6")));
            // Then that server is back on the old version, and the others were never restarted
            RollMeasurements measurements = load.finish();
            assertThat(ensemble.everyServerRuns("3.8.6")).isTrue();
            assertThat(measurements.pods().order())
                    .hasSize(2)
                    .containsOnly(measurements.pods().order().get(0));
            assertThat(measurements.missing()).isEmpty();
            assertThat(measurements.leaders().leaderChanges()).isZero();
        }
    }

    @Test
    @Order(2)
    void ensembleUpgradesToTheNextMinorVersion() {
        assertUpgrade("3.8.6", "3.9.5");
    }

    @Test
    @Order(3)
    void downgradeToTheOlderMinorVersionIsRejected() {
        // When the older version is pushed again
        STAGE.push(file.with("version: 3.8.6"));
        // Then it is rejected with a reason, and no server restarts
        assertThat(STAGE.awaitStalled(ensemble, "Refused")).contains("3.9.5", "3.8.6", "spec.allow.downgrade");
        STAGE.assertNoRestartsFor(Duration.ofSeconds(4), ensemble);
        assertThat(ensemble.everyServerRuns("3.9.5")).isTrue();
    }

    @Test
    @Order(4)
    @Tag("long")
    void patchVersionIsDowngradedAndUpgradedAgain() {
        STAGE.awaitSettled(ensemble, STAGE.push(file.with("version: 3.9.4")));
        assertThat(ensemble.everyServerRuns("3.9.4")).isTrue();
        assertUpgrade("3.9.4", "3.9.5");
        // And a server wrote a snapshot before the first restart, which ZooKeeper supports on request since 3.9
        assertThat(ensemble.events("SnapshotTaken"))
                .anySatisfy(event -> assertThat(event).contains("3.9.5"));
    }

    @Test
    @Tag("long")
    @Order(5)
    void versionAndImageMismatchStallsWithoutARestart() {
        Instant start = Instant.now();
        // When the spec has a version that does not match its image
        STAGE.push(file.with("version: 3.9.4").with("image: docker.io/library/zookeeper:3.9.5"));
        // Then the mismatch is reported, and no server is restarted
        assertThat(STAGE.awaitStalled(ensemble, "EffectiveState")).contains("3.9.4", "3.9.5");
        STAGE.assertNoRestartsFor(Duration.ofSeconds(4), ensemble);
        assertThat(ensemble.pods().since(start).order()).isEmpty();
        // When the version is corrected, then the ensemble is ready
        STAGE.awaitSettled(
                ensemble, STAGE.push(file.with("version: 3.9.5").with("image: docker.io/library/zookeeper:3.9.5")));
    }

    private static void assertUpgrade(String from, String to) {
        assertThat(ensemble.everyServerRuns(from)).isTrue();
        try (RollUnderLoad load = new RollUnderLoad(ensemble.pods(), ensemble.clientAddress())) {
            String leader = load.leader();
            // When the version changes
            load.begin();
            STAGE.awaitSettled(ensemble, STAGE.push(file.with("version: " + to)));
            RollMeasurements measurements = load.finish();
            // Then every server runs the new version and was restarted once, one at a time, with the leader last
            assertThat(ensemble.everyServerRuns(to)).isTrue();
            PodHistory pods = measurements.pods();
            assertThat(pods.order()).hasSize(3).doesNotHaveDuplicates().last().isEqualTo(leader);
            assertThat(pods.takedowns()).allSatisfy(takedown -> assertThat(takedown.othersDown())
                    .as("other pods down when %s was taken down", takedown.pod())
                    .isEmpty());
            assertThat(measurements.leaders().leaderChanges()).isEqualTo(1);
            // And the first server's soak period had passed before the second server was evicted
            List<Takedown> takedowns = pods.takedowns();
            Instant firstIsBack = pods.recoveredAt(takedowns.get(0)).orElseThrow();
            assertThat(Duration.between(firstIsBack, takedowns.get(1).at()))
                    .isGreaterThan(SOAK.minusSeconds(2)); // the API reports whole seconds
            assertThat(measurements.missing()).isEmpty();
            List<String> lines = new ArrayList<>(RollMeasurements.HEADER);
            lines.add(measurements.row(from + " to " + to));
            Report.add("Upgrade from " + from + " to " + to, lines);
        }
    }
}
