package dev.ensembled.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ensembled.cli.CommandRun;
import dev.ensembled.e2e.harness.Backups;
import dev.ensembled.e2e.harness.Ensemble;
import dev.ensembled.e2e.harness.Stage;
import dev.ensembled.e2e.harness.TestCluster;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The restore command rolls back a healthy ensemble, and then undoes the rollback (docs/invariants.md, rule 16). */
@Tag("long")
class RollbackIT {
    @RegisterExtension
    static final Stage STAGE = new Stage("rollback", "e2e/backups");

    @Test
    void badMigrationIsRolledBackAndTheRollbackIsUndone() throws Exception {
        Ensemble ensemble = STAGE.create(STAGE.file("solr", 3).with("backup: {keep: {last: 1, daily: 0, weekly: 0}}"));
        Backups backups = new Backups(STAGE, ensemble);
        String empty = backups.awaitAfter("");
        write(ensemble, "before");
        TestCluster.kubectl("annotate", "--namespace", STAGE.namespace(), "zke", "solr")
                .and("ensembled.dev/back-up=1")
                .run();
        String backup = backups.awaitAfter(empty);
        write(ensemble, "migrated");

        rollBack(ensemble, backup);

        assertOnEveryServer(ensemble, "before");
        String undo = ensemble.status("memory", "rollback", "undo");
        assertThat(backups.times()).contains(backup, undo);

        rollBack(ensemble, undo);

        assertOnEveryServer(ensemble, "migrated");
    }

    private static void rollBack(Ensemble ensemble, String backup) {
        CommandRun run = CommandRun.of(
                "restore",
                ensemble.name(),
                "--namespace=" + STAGE.namespace(),
                "--kubeconfig=" + TestCluster.kubeconfigWithToken(),
                "--backup=" + backup,
                "--roll-back=" + STAGE.namespace() + "/" + ensemble.name(),
                "--yes",
                "--timeout=10m");
        assertThat(run.code()).as(run.out() + run.err()).isZero();
    }

    private static CuratorFramework client(String host) {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(host + ":2181")
                .ensembleTracker(false)
                .retryPolicy(new RetryNTimes(5, 1000))
                .build();
        client.start();
        return client;
    }

    private static void write(Ensemble ensemble, String value) throws Exception {
        try (CuratorFramework client = client(ensemble.clientAddress())) {
            client.create().orSetData().forPath("/schema", value.getBytes(UTF_8));
        }
    }

    private static void assertOnEveryServer(Ensemble ensemble, String value) throws Exception {
        assertThat(ensemble.pods().addresses()).hasSize(3);
        for (String server : ensemble.pods().addresses().values()) {
            try (CuratorFramework client = client(server)) {
                assertThat(client.getData().forPath("/schema")).asString(UTF_8).isEqualTo(value);
            }
        }
    }
}
