package dev.ensembled.kubernetes.observe;

import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.kubernetes.client.ThrottledLookup;
import dev.ensembled.reconciler.observed.Diagnosis;
import dev.ensembled.reconciler.observed.DiskReport;
import dev.ensembled.reconciler.observed.Instance.Phase;
import dev.ensembled.reconciler.observed.Server;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * Reads what only the log of a server's container reveals: how much data a server that does not serve yet has moved, why it cannot sync, and
 * how full and slow its volumes are. Each read is a request to the API server, so the log of a healthy server is read rarely. Nothing else of
 * the log is kept. Thread-safe.
 */
public final class ServerLog {
    private static final Logger LOG = Logger.getLogger(ServerLog.class);
    private static final Pattern MOVED =
            Pattern.compile("^ensembled: not serving yet, and moves data: ([0-9]{1,18}) bytes", Pattern.MULTILINE);
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(15);
    /** More than twice the interval at which the script reports it. */
    private static final int RECENT_SECONDS = 25;

    private static final Duration DISK_INTERVAL = Duration.ofMinutes(5);
    private static final Duration SUSPECT_DISK_INTERVAL = Duration.ofSeconds(25);
    /** About as many lines as fit into the limit of bytes, which would cut off the newest ones. */
    private static final int DISK_LINES = 3000;

    private static final int RECENT_LINES = 500;
    private static final int MOST_BYTES = 512 * 1024;

    private static final String LOG_PATH = "/api/v1/namespaces/%s/pods/%s/log?container=" + PodPhase.SERVER
            + "&sinceSeconds=%d&limitBytes=" + MOST_BYTES;

    private final KubernetesClient client;
    private final Clock clock;
    private final ThrottledLookup<Recent> recent;
    private final ThrottledLookup<DiskReading> disks;

    public ServerLog(KubernetesClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
        this.recent = new ThrottledLookup<>(clock);
        this.disks = new ThrottledLookup<>(clock, DISK_INTERVAL);
    }

    /** Returns how many bytes the server has moved since its start; empty if it serves, does not run, or moves nothing. */
    Optional<Long> moved(Pod pod, PodPhase phase, Server server) {
        return server.isUnknown()
                ? Optional.empty()
                : recent(pod, phase, server).flatMap(Recent::moved);
    }

    /**
     * Returns why a server does not serve, by its recent log, or else by the termination message of its last container. A server
     * that answers has loaded its data, so that message is out of date then.
     */
    Optional<Diagnosis> diagnosis(Pod pod, PodPhase phase, Server server) {
        return recent(pod, phase, server).flatMap(Recent::diagnosis).or(() -> PodPhase.lastWords(pod)
                .filter(words -> !server.isServing() && !server.isNotServing())
                .flatMap(words -> Diagnosis.ofExit(words, new PodCommands(pod))));
    }

    /**
     * Whether a server answers neither ensembled nor its probe, on a node that is alive. The pod's status may be stale, so the proof of life is
     * that the kubelet has just served the log. A server that the network has cut off gets no connections and fails its probe too, but
     * it logs its attempts to reach its peers.
     */
    boolean isUnresponsive(Pod pod, PodPhase phase, Server server) {
        return server.timedOut()
                && PodPhase.failsProbe(pod)
                && recent(pod, phase, server)
                        .filter(log -> log.moved().isEmpty() && log.diagnosis().isEmpty())
                        .filter(log -> log.silent() || server.failedWith(Server.Failure.NO_RESPONSE))
                        .isPresent();
    }

    /** Whether the log has no line of the JVM. The start script keeps writing while the JVM hangs. */
    static boolean isSilent(String log) {
        return log.lines().allMatch(line -> line.isBlank() || line.startsWith("ensembled: "));
    }

    /** What the last lines of a log reveal. */
    private record Recent(Optional<Long> moved, Optional<Diagnosis> diagnosis, boolean silent) {}

    private Optional<Recent> recent(Pod pod, PodPhase phase, Server server) {
        return phase.phase() == Phase.RUNNING && !server.isServing() && isLate(pod)
                ? recent.ask(pod.getMetadata().getUid(), () -> read(pod, RECENT_SECONDS, "&tailLines=" + RECENT_LINES)
                        .map(log -> new Recent(moved(log), Diagnosis.ofSync(log, new PodCommands(pod)), isSilent(log))))
                : Optional.empty();
    }

    /**
     * Returns how full and how slow the volumes of a pod are. If the log cannot be read, the previous report stands.
     *
     * @param suspect whether a finding points to the disk, so that the log is worth reading often
     * @param mayBeFilling the same for the size of the server's files, which matters only while the server is written to
     */
    DiskReport diskReport(Pod pod, PodPhase phase, Server server, boolean suspect, boolean mayBeFilling) {
        if (phase.phase() != Phase.RUNNING) {
            return DiskReport.NOTHING;
        }
        String uid = pod.getMetadata().getUid();
        long zxid = server.serving().map(Server.Serving::zxid).orElse(0L);
        Optional<DiskReading> last = disks.last(uid);
        Supplier<Optional<DiskReading>> next =
                () -> read(pod, DiskReport.WINDOW.toSeconds(), "&tailLines=" + DISK_LINES)
                        .map(log -> new DiskReading(
                                DiskReport.parse(log),
                                zxid,
                                last.filter(before -> before.zxid() == zxid).isPresent()))
                        .or(() -> last);
        boolean isIdle =
                last.filter(before -> before.idle() && before.zxid() == zxid).isPresent();
        boolean isUrgent = suspect || isLate(pod) || (mayBeFilling && !isIdle);
        return (isUrgent ? disks.ask(uid, next, SUSPECT_DISK_INTERVAL) : disks.ask(uid, next))
                .map(DiskReading::report)
                .orElse(DiskReport.NOTHING);
    }

    /** @param idle whether nothing was written since the reading before, so that the log has caught up with the last write */
    private record DiskReading(DiskReport report, long zxid, boolean idle) {}

    /** Returns the newest number in the log; empty if the log contains none. */
    static Optional<Long> moved(String log) {
        Matcher said = MOVED.matcher(log);
        Optional<Long> newest = Optional.empty();
        while (said.find()) {
            newest = Optional.of(Long.valueOf(said.group(1)));
        }
        return newest;
    }

    private boolean isLate(Pod pod) {
        return PodPhase.readiness(pod)
                .filter(condition -> condition.getStatus().equals("False"))
                .map(condition -> Instant.parse(condition.getLastTransitionTime()))
                .filter(unready -> clock.instant().isAfter(unready.plus(LONG_ENOUGH)))
                .isPresent();
    }

    /** Returns empty if the log cannot be read, which is no reason to abort the observation, or if a former owner started the server. */
    private Optional<String> read(Pod running, long seconds, String lines) {
        ObjectMeta pod = running.getMetadata();
        if (running.getStatus().getContainerStatuses().stream()
                .noneMatch(container -> container.getName().equals(PodPhase.SERVER))) {
            return Optional.empty();
        }
        try {
            // The client's own method waits until the pod is ready, and the log may be read because it is not.
            return Optional.ofNullable(
                    client.raw(LOG_PATH.formatted(pod.getNamespace(), pod.getName(), seconds) + lines));
        } catch (KubernetesClientException e) {
            LogEntry.of("cannot read the server log")
                    .with(LogKey.POD, pod.getNamespace() + "/" + pod.getName())
                    .with(LogKey.REASON, e.getMessage())
                    .warn(LOG);
            return Optional.empty();
        }
    }
}
