package dev.ensembled.kubernetes.store;

import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.kubernetes.client.ApiFailure;
import dev.ensembled.reconciler.report.EnsembleEvent;
import dev.ensembled.reconciler.report.RecentEvents;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jboss.logging.Logger;

/**
 * Publishes Kubernetes Events of the resource. An event that repeats within the hour for which Kubernetes keeps Events is
 * counted in the first one. Thread-safe; an Event that cannot be written is logged and lost.
 */
final class EventPublisher {
    private static final Logger LOG = Logger.getLogger(EventPublisher.class);
    private static final Duration KEPT = Duration.ofMinutes(50);
    private static final int REMEMBERED = 1000;
    private static final String COMPONENT = "ensembled";

    private final KubernetesClient client;
    private final Resources resources;
    private final Clock clock;
    private final RecentEvents recent;
    private final Map<Key, Counted> counted = new LinkedHashMap<>();

    EventPublisher(KubernetesClient client, Resources resources, RecentEvents recent, Clock clock) {
        this.client = client;
        this.resources = resources;
        this.recent = recent;
        this.clock = clock;
    }

    private record Key(String uid, EnsembleEvent event) {}

    /** An Event in the cluster, with the number of times that it has been published. */
    private record Counted(String name, int count, Instant first) {}

    /** Returns the latest events since the daemon started, whether or not they could be written. */
    RecentEvents recent() {
        return recent;
    }

    void publish(EnsembleId id, EnsembleEvent event) {
        recent.add(id, new RecentEvents.Published(clock.instant(), event));
        try {
            resources.get(id).ifPresent(about -> write(id, about, event));
        } catch (KubernetesClientException e) {
            LogEntry.of("cannot publish the event")
                    .with(LogKey.ENSEMBLE, id)
                    .with(LogKey.EVENT, event.reason())
                    .with(LogKey.REASON, new ApiFailure(e).message())
                    .warn(LOG);
        }
    }

    /** Waits for the API server without a lock: an event that takes long must not delay other ensembles. */
    private void write(EnsembleId id, GenericKubernetesResource about, EnsembleEvent event) {
        Key key = new Key(about.getMetadata().getUid(), event);
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        Counted before = take(key, now);
        remember(key, before == null ? create(id, about, event, now) : repeat(id, before, now));
    }

    /** Returns the Event that is to be counted up. If that fails, because it was deleted for example, the next one is a new Event. */
    private synchronized Counted take(Key key, Instant now) {
        counted.values().removeIf(event -> event.first().isBefore(now.minus(KEPT)));
        return counted.remove(key);
    }

    private synchronized void remember(Key key, Counted event) {
        counted.put(key, event);
        counted.keySet().stream()
                .limit(Math.max(0, counted.size() - REMEMBERED))
                .toList()
                .forEach(counted::remove);
    }

    private Counted create(EnsembleId id, GenericKubernetesResource about, EnsembleEvent event, Instant now) {
        Event created = client.v1()
                .events()
                .inNamespace(id.namespace())
                .resource(new EventBuilder()
                        .withNewMetadata()
                        .withNamespace(id.namespace())
                        .withGenerateName(id.name() + ".")
                        .endMetadata()
                        .withNewInvolvedObject()
                        // "kubectl events --for" finds only Events of the version that it prefers.
                        .withApiVersion(ZooKeeperEnsemble.API_VERSION)
                        .withKind(about.getKind())
                        .withNamespace(id.namespace())
                        .withName(id.name())
                        .withUid(about.getMetadata().getUid())
                        .endInvolvedObject()
                        .withType(event.warning() ? "Warning" : "Normal")
                        .withReason(event.reason())
                        .withMessage(event.message())
                        .withNewSource()
                        .withComponent(COMPONENT)
                        .endSource()
                        .withReportingComponent(COMPONENT)
                        .withFirstTimestamp(now.toString())
                        .withLastTimestamp(now.toString())
                        .withCount(1)
                        .build())
                .create();
        return new Counted(created.getMetadata().getName(), 1, now);
    }

    private Counted repeat(EnsembleId id, Counted before, Instant now) {
        int count = before.count() + 1;
        client.v1()
                .events()
                .inNamespace(id.namespace())
                .withName(before.name())
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"count\":" + count + ",\"lastTimestamp\":\"" + now + "\"}");
        return new Counted(before.name(), count, before.first());
    }
}
