package dev.ensembled.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the packaged daemon's notifications using real servers. The test is slow because a member must be down for 30
 * seconds.
 */
@Tag("integration")
@Tag("long")
class NotificationsIT {
    private static final String FILE = "ensembles/production/zookeeper.yaml";
    private static final String LABELS = "{ensemble=\"production\",ensemble_namespace=\"zookeeper\"";

    @TempDir
    Path dir;

    private NotificationReceiver receiver;
    private LocalDaemon daemon;

    @AfterEach
    void tearDown() throws Exception {
        if (daemon != null) {
            daemon.killEverything();
        }
        receiver.close();
    }

    @Test
    void concurrentProblemsAreReportedAndClearedAfterADaemonRestart() throws Exception {
        receiver = new NotificationReceiver();
        String receivers = "-Densembled.notifications=" + receiver.writeReceiversFile(dir);
        daemon = LocalDaemon.start(dir, receivers);
        daemon.awaitSettled("zookeeper/production", "zookeeper/dev");
        long follower = daemon.members("production").values().stream()
                .filter(member -> member.role().equals("follower"))
                .findFirst()
                .orElseThrow()
                .pid();

        // When a downgrade is rejected and a follower then hangs
        daemon.push(FILE, text -> text.replace("version: 3.9.5", "version: 3.8.6"));
        LocalDaemon.eventually(
                "the rejection is reported", () -> problemNotifications().contains("change.rejected"));
        signal("STOP", follower);
        LocalDaemon.eventually(
                "the hung member is reported", () -> problemNotifications().contains("ensemble.degraded"));

        // Then each is reported once, and both are shown
        assertThat(problemNotifications()).containsExactly("change.rejected", "ensemble.degraded");
        assertThat(daemon.metrics())
                .contains(
                        "ensembled_ensemble_condition" + LABELS + ",type=\"ChangeRejected\"} 1.0",
                        "ensembled_members_down" + LABELS + "} 1.0");
        assertThat(daemon.page("/ensembles/zookeeper/production"))
                .contains("Change rejected")
                .containsPattern("Closed gate: <code>(unknown-member|member-hung)</code>");

        // When both are resolved while the daemon is down, it sends recovery notifications after restarting
        daemon.kill();
        signal("CONT", follower);
        daemon.push(FILE, text -> text.replace("version: 3.8.6", "version: 3.9.5"));
        daemon = LocalDaemon.start(dir, receivers);
        LocalDaemon.eventually("the recovery notifications arrive", () -> problemNotifications()
                .containsAll(List.of("change.unblocked", "ensemble.healthy")));
        assertThat(problemNotifications())
                .containsOnlyOnce("change.unblocked", "ensemble.healthy")
                .doesNotContain("rollout.stalled");
    }

    private List<String> problemNotifications() {
        return receiver.received().stream()
                .map(notification -> notification.path("type").asText())
                .filter(type -> !List.of("rollout.began", "rollout.done").contains(type))
                .toList();
    }

    private static void signal(String name, long pid) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid)
                        .start()
                        .waitFor())
                .isZero();
    }
}
