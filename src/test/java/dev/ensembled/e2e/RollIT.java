package dev.ensembled.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ensembled.e2e.harness.Ensemble;
import dev.ensembled.e2e.harness.EnsembleFile;
import dev.ensembled.e2e.harness.Figures;
import dev.ensembled.e2e.harness.Ledger;
import dev.ensembled.e2e.harness.PodEvent;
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
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** Bootstraps an ensemble and verifies that servers restart one at a time, even if the rollout is disrupted. */
@Isolated("measures timings")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("kind")
class RollIT {
    @RegisterExtension
    static final Stage STAGE = new Stage("roll");

    private static EnsembleFile file;
    private static Ensemble ensemble;

    @BeforeAll
    static void create() {
        file = STAGE.file("kafka", 3);
        Instant pushedAt = Instant.now();
        ensemble = STAGE.create(file);
        List<String> lines = new ArrayList<>(STAGE.daemon().measurements());
        lines.add("- push of a new ensemble to Ready: " + Figures.seconds(Duration.between(pushedAt, Instant.now())));
        Report.add("The daemon", lines);
        STAGE.moveLeader(ensemble);
    }

    @Test
    @Order(1)
    void threeNodeEnsembleReplicatesAcknowledgedWrites() {
        // Then three servers are running on three nodes
        assertThat(ensemble.pods().current().values())
                .extracting(PodEvent::node)
                .doesNotHaveDuplicates()
                .hasSize(3);
        assertThat(ensemble.isServingAtLatestRevision()).isTrue();
        // And each server has the znode written by the daemon's sanity test
        assertThat(ensemble.pods().addresses().values())
                .allSatisfy(address -> assertThat(Ledger.childrenAfterSync(address, "/ensembled/sanity"))
                        .containsExactly(STAGE.namespace() + ".kafka"));
        // And writes sent through the Service reach every server
        try (Ledger ledger = Ledger.open(ensemble.clientAddress())) {
            ledger.stop();
            assertThat(ledger.missingFrom(ensemble.pods().addresses().values())).isEmpty();
        }
    }

    @Test
    @Order(2)
    void pushedChangeRestartsTheLeaderLastWithoutALostWrite() {
        try (RollUnderLoad load = new RollUnderLoad(ensemble.pods(), ensemble.clientAddress())) {
            // Given an ensemble under load
            String leader = load.leader();
            // When a configuration change is pushed
            load.begin();
            Instant pushedAt = Instant.now();
            STAGE.awaitSettled(ensemble, STAGE.push(file.maxClientConnections(71)));
            RollMeasurements roll = load.finish();
            // Then each server runs with the new setting
            assertThat(ensemble.everyServerHas("maxClientCnxns", "71")).isTrue();
            // And the servers were evicted one at a time, with the leader last
            PodHistory pods = roll.pods();
            assertThat(pods.takedowns()).hasSize(3).allSatisfy(RollIT::evictedWhileTheOthersWereUp);
            assertThat(pods.order()).doesNotHaveDuplicates().last().isEqualTo(leader);
            assertThat(pods.maxUnavailable()).isEqualTo(1);
            // And the leader changed once, and every server has every acknowledged write
            assertThat(roll.leaders().leaderChanges()).isEqualTo(1);
            assertThat(roll.missing()).isEmpty();
            report(roll, Duration.between(pushedAt, pods.takedowns().get(0).at()));
        }
    }

    static void evictedWhileTheOthersWereUp(Takedown takedown) {
        assertThat(takedown.evicted()).as("%s was evicted", takedown.pod()).isTrue();
        assertThat(takedown.othersDown())
                .as("other pods down when %s was taken down", takedown.pod())
                .isEmpty();
    }

    private static void report(RollMeasurements measurements, Duration pushToEviction) {
        List<String> lines = new ArrayList<>(RollMeasurements.HEADER);
        lines.add(measurements.row("ensembled"));
        lines.add("");
        lines.add("Each server, timed from its eviction:");
        lines.add("");
        measurements
                .pods()
                .takedowns()
                .forEach(takedown -> lines.add("- " + measurements.pods().describePhases(takedown)));
        lines.add("");
        lines.add("Push to first eviction, with a fetch trigger: " + Figures.seconds(pushToEviction));
        Report.add("Rolling restart of three servers, four writers", lines);
    }

    @Test
    @Order(4)
    void rolloutWaitsForAnExternallyKilledPod() {
        // Given a rolling restart with one server down, started by a commit that the daemon detected by polling
        Instant start = Instant.now();
        STAGE.daemon().awaitReady();
        String commit = STAGE.pushWithoutFetch(file.maxClientConnections(73));
        Takedown first = STAGE.awaitTakedown(ensemble, start);
        Report.add(
                "Push to first eviction, without a fetch trigger",
                List.of("Polling every 10 s: " + Figures.seconds(Duration.between(start, first.at()))));
        // When someone else kills another pod
        Map<String, String> uids = ensemble.pods().uids();
        String victim = uids.keySet().stream()
                .filter(pod -> !pod.equals(first.pod()))
                .findFirst()
                .orElseThrow();
        STAGE.client()
                .pods()
                .inNamespace(STAGE.namespace())
                .withName(victim)
                .withGracePeriod(0)
                .delete();
        STAGE.awaitSettled(ensemble, commit);
        // Then the daemon has taken down only the remaining members, and only while all others were up
        PodHistory pods = ensemble.pods().since(start);
        assertThat(pods.order()).hasSize(3).doesNotHaveDuplicates();
        // (If losing the other two leaves the last member without a leader, that member is replaced before it serves
        // again)
        assertThat(first.evicted()).isTrue();
        assertThat(pods.takedowns())
                .filteredOn(takedown -> !takedown.uid().equals(uids.get(victim)))
                .hasSize(2)
                .allSatisfy(takedown -> assertThat(takedown.othersDown())
                        .as("other pods down when %s was taken down", takedown.pod())
                        .isEmpty());
        assertThat(ensemble.everyServerHas("maxClientCnxns", "73")).isTrue();
    }
}
