package dev.ensembled.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.ensembled.backup.EarlierSession;
import dev.ensembled.backup.PairingClient;
import dev.ensembled.e2e.harness.Backups;
import dev.ensembled.e2e.harness.Ensemble;
import dev.ensembled.e2e.harness.EnsembleFile;
import dev.ensembled.e2e.harness.Figures;
import dev.ensembled.e2e.harness.Report;
import dev.ensembled.e2e.harness.Stage;
import dev.ensembled.e2e.harness.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Takes backups under load and during a rolling restart. Then restores the ensemble after the loss of all disks,
 * restores subtrees, and creates a copy on a newer version.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("kind")
class BackupIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(8);
    private static final String CONFIG =
            "extendedTypesEnabled: true, maxSessionTimeout: " + EarlierSession.TIMEOUT_MILLIS;

    @RegisterExtension
    static final Stage STAGE = new Stage("backup", "e2e/backups");

    private static EnsembleFile file;
    private static Ensemble ensemble;
    private static Backups backups;
    private static int backedUpWrites;
    private static EarlierSession session;

    @AfterAll
    static void closeSession() {
        if (session != null) {
            session.close();
        }
    }

    @Test
    @Order(1)
    void backupsAreTakenUnderLoadDuringARollingRestart() throws Exception {
        file = STAGE.file("solr", 3)
                .with("version: 3.8.6")
                .with("backup: {cron: '0 3 * * *'}")
                .with("config: {" + CONFIG + "}");
        ensemble = STAGE.create(file);
        backups = new Backups(STAGE, ensemble);
        String newest = backups.awaitAfter("");
        int backupCount = 1;
        session = new EarlierSession(ensemble.clientAddress() + ":2181");

        // When backups are requested back to back under write load, during a scale-up and a config rollout
        try (PairingClient client = PairingClient.start(ensemble.clientAddress() + ":2181")) {
            String commit = STAGE.push(file.observers(1).with("config: {" + CONFIG + ", maxClientCnxns: 70}"));
            while (!ensemble.condition("Ready").equals("True") || backupCount < 3) {
                backedUpWrites = client.acknowledged();
                requestBackup(backupCount);
                newest = backups.awaitAfter(newest);
                backupCount++;
            }
            STAGE.awaitSettled(ensemble, commit);
            Report.add(
                    "Backups under load during a rolling restart",
                    List.of("- backups: " + backupCount + ", longest write: " + client.longestMillis() + " ms"));
        }

        // Then no backup pods are left behind
        await("the last backup pod is gone")
                .atMost(TIMEOUT)
                .until(() -> STAGE.client().pods().inNamespace(STAGE.namespace()).list().getItems().stream()
                        .noneMatch(pod -> pod.getMetadata().getName().startsWith("solr-backup")));
    }

    private static void requestBackup(int number) {
        TestCluster.kubectl("annotate", "--overwrite", "--namespace", STAGE.namespace(), "zke", "solr")
                .and("ensembled.dev/back-up=" + number)
                .run();
    }

    @Test
    @Order(2)
    void suggestedCommandRestoresAnEnsembleThatLostAllDisks() throws Exception {
        Duration outage = backups.recoverFromLossOfAllDisks();

        Report.add("All disks lost", List.of("- until Ready: " + Figures.seconds(outage)));
        assertData(ensemble);
    }

    @Test
    @Order(3)
    void restoreCommandRecoversDeletedSubtrees() throws Exception {
        PairingClient.deleteAll(ensemble.clientAddress() + ":2181");

        for (String path : List.of("/pairs", "/ttl")) {
            backups.restore(path);
        }

        assertData(ensemble);
    }

    @Test
    @Order(4)
    void newEnsembleOnANewerVersionIsRestoredFromTheBackup() throws Exception {
        Ensemble copy = STAGE.create(STAGE.file("copy", 3)
                .with("version: 3.9.5")
                .with("config: {" + CONFIG + "}")
                .with("restore: {ensemble: " + STAGE.namespace() + "/solr}"));

        assertData(copy);
    }

    /**
     * Asserts that all servers have the same data: every write acknowledged before the last backup began, the TTL
     * znode, no partial transactions and no pre-backup sessions.
     */
    private static void assertData(Ensemble restored) throws Exception {
        Set<Integer> pairs = new TreeSet<>();
        for (String server : restored.pods().addresses().values()) {
            session.assertExpiredOn(server + ":2181");
            pairs.add(PairingClient.countPairs(server + ":2181"));
        }
        assertThat(pairs).singleElement().satisfies(count -> assertThat(count).isGreaterThanOrEqualTo(backedUpWrites));
    }
}
