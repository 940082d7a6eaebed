package dev.ensembled.kubernetes.observe;

import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.kubernetes.client.ThrottledLookup;
import dev.ensembled.reconciler.observed.Diagnosis;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * What only the log of a server's container tells, since {@code start.sh} writes it there: how much data a server moves that does not serve yet,
 * every ten seconds for as long as it continues, and each minute that a volume is almost full. The first is read only for a server that has not
 * been ready for a while, together with the reason why it cannot sync; the second is read rarely. Nothing else of the log is kept. Thread-safe.
 */
public final class ServerLog {
    private static final Logger LOG = Logger.getLogger(ServerLog.class);
    private static final Pattern MOVED =
            Pattern.compile("^ensembled: not serving yet, and moves data: ([0-9]{1,18}) bytes", Pattern.MULTILINE);
    private static final Pattern FULL =
            Pattern.compile("^ensembled: the volume at \\S+ is ([0-9]{1,3}) percent full$", Pattern.MULTILINE);
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(15);
    /** More than twice the interval at which the script reports it. */
    private static final int RECENT_SECONDS = 25;
    /** Longer than the interval at which the script reports a volume. */
    private static final int MINUTE_SECONDS = 75;

    private static final Duration FULLNESS_INTERVAL = Duration.ofMinutes(5);

    private static final int RECENT_LINES = 500;
    private static final int MOST_BYTES = 512 * 1024;

    private static final String LOG_PATH = "/api/v1/namespaces/%s/pods/%s/log?container=" + PodPhase.SERVER
            + "&sinceSeconds=%d&limitBytes=" + MOST_BYTES;

    private final KubernetesClient client;
    private final Clock clock;
    private final ThrottledLookup<Recent> recent;
    private final ThrottledLookup<Integer> filling;

    public ServerLog(KubernetesClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
        this.recent = new ThrottledLookup<>(clock);
        this.filling = new ThrottledLookup<>(clock, FULLNESS_INTERVAL);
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

    /** What the last lines of a log reveal. */
    private record Recent(Optional<Long> moved, Optional<Diagnosis> diagnosis) {}

    private Optional<Recent> recent(Pod pod, PodPhase phase, Server server) {
        return phase.phase() == Phase.RUNNING && !server.isServing() && isLate(pod)
                ? recent.ask(pod.getMetadata().getUid(), () -> read(pod, RECENT_SECONDS, "&tailLines=" + RECENT_LINES)
                        .map(log -> new Recent(moved(log), Diagnosis.ofSync(log, new PodCommands(pod)))))
                : Optional.empty();
    }

    /** Returns how full the fullest volume of a pod is, in percent; empty if none is almost full, or it does not run. */
    Optional<Integer> fullness(Pod pod, PodPhase phase) {
        return phase.phase() == Phase.RUNNING
                ? filling.ask(pod.getMetadata().getUid(), () -> read(pod, MINUTE_SECONDS, "")
                        .flatMap(ServerLog::fullness))
                : Optional.empty();
    }

    /** Returns the highest number in the log; empty if the log contains none. */
    static Optional<Integer> fullness(String log) {
        return FULL.matcher(log)
                .results()
                .map(said -> Integer.valueOf(said.group(1)))
                .max(Integer::compare);
    }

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
    private Optional<String> read(Pod running, int seconds, String lines) {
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
