package dev.ensembled.kubernetes.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.kubernetes.client.ApiFailure;
import dev.ensembled.kubernetes.client.ClusterCache;
import dev.ensembled.reconciler.cycle.EnsembleStore;
import dev.ensembled.reconciler.cycle.SourceChanges;
import dev.ensembled.reconciler.cycle.WriteConflictException;
import dev.ensembled.reconciler.desired.CanonicalJson;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.history.History;
import dev.ensembled.reconciler.report.EnsembleEvent;
import dev.ensembled.reconciler.report.RecentEvents;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleSpec;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import dev.ensembled.reconciler.spec.read.Mirror;
import dev.ensembled.reconciler.spec.validation.Policy;
import dev.ensembled.reconciler.state.InMemoryState;
import dev.ensembled.reconciler.state.PerEnsemble;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Stores the accepted specs as custom resources. An invalid resource that the cluster could not reject is left out, and
 * {@link Lifecycle} reports the reason in its status. Thread-safe.
 */
public final class KubernetesStore implements EnsembleStore {
    private static final Logger LOG = Logger.getLogger(KubernetesStore.class);

    private final InMemoryState inMemory;
    private final KubernetesClient client;
    private final Resources resources;
    private final Finalizers finalizers;
    private final ResourceReader reader;
    private final LatestReadings readings;
    private final EventPublisher events;
    private final HistoryMaps histories;
    private final PerEnsemble<Pruned> pruned;

    /**
     * A status as it was written and as the API server stored it. An older CRD prunes the fields that it does not know.
     */
    private record Pruned(JsonNode written, JsonNode kept) {}

    public KubernetesStore(KubernetesClient client, ClusterCache cache, Policy policy, Mirror mirror, Clock clock) {
        this.inMemory = cache.inMemory();
        this.client = client;
        this.resources = new Resources(client, cache.resources());
        this.finalizers = new Finalizers(client, resources, cache.namespaces());
        this.reader = new ResourceReader(client.getKubernetesSerialization(), policy, mirror);
        this.readings = new LatestReadings(reader, inMemory);
        this.events = new EventPublisher(client, resources, new RecentEvents(inMemory), clock);
        this.histories = new HistoryMaps(client);
        this.pruned = inMemory.perEnsemble();
    }

    /** Returns the parsed resources, so that {@link Lifecycle} need not parse the specs again. */
    LatestReadings readings() {
        return readings;
    }

    Finalizers finalizers() {
        return finalizers;
    }

    /**
     * Ensures that later reads are at least as recent as this call, even if the cache is behind: a different replica
     * may just have written a resource.
     *
     * @throws RetryLaterException if the API server cannot be reached
     */
    public void catchUp() {
        ApiFailure.calling("read all ensembles", () -> {
            resources.catchUp();
            return true;
        });
    }

    @Override
    public List<StoredEnsemble> list() {
        return ApiFailure.calling("list ensembles", resources::list).stream()
                .filter(KubernetesStore::remains)
                .flatMap(resource -> readings.valid(resource).stream())
                .toList();
    }

    /** A resource that is being deleted counts as absent: the rollout has nothing left to do for it. */
    static boolean remains(GenericKubernetesResource resource) {
        return resource.getMetadata().getDeletionTimestamp() == null;
    }

    @Override
    public InMemoryState inMemory() {
        return inMemory;
    }

    @Override
    public Optional<StoredEnsemble> get(EnsembleId id) {
        Optional<GenericKubernetesResource> stored = ApiFailure.calling("read " + id, () -> resources.get(id));
        return stored.filter(KubernetesStore::remains).flatMap(readings::valid);
    }

    @Override
    public boolean hasMetadata(ZooKeeperEnsemble resource) {
        return ApiFailure.calling("read " + resource.id(), () -> resources.get(resource.id()))
                .map(stored -> stored.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(SourceAnnotations.METADATA_DIGEST))
                .filter(ResourceForm.digestOfMetadata(resource)::equals)
                .isPresent();
    }

    @Override
    public Optional<String> invalid(EnsembleId id) {
        return ApiFailure.calling("read " + id, () -> resources.get(id))
                .filter(KubernetesStore::remains)
                .flatMap(resource -> reason(readings.read(resource)));
    }

    @Override
    public Optional<StoredEnsemble> disallowed(EnsembleId id) {
        return ApiFailure.calling("read " + id, () -> resources.get(id))
                .filter(KubernetesStore::remains)
                .flatMap(readings::disallowed);
    }

    @Override
    public Set<EnsembleId> unreadable() {
        return ApiFailure.calling("list ensembles", resources::list).stream()
                .filter(KubernetesStore::remains)
                .filter(resource -> reason(readings.read(resource)).isPresent())
                .map(ResourceReader::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    private static Optional<String> reason(ResourceReader.Reading reading) {
        return reading instanceof ResourceReader.Invalid invalid ? Optional.of(invalid.reason()) : Optional.empty();
    }

    @Override
    public SourceChanges decidedOn(List<StoredEnsemble> read) {
        Map<EnsembleId, StoredEnsemble> known =
                read.stream().collect(Collectors.toMap(StoredEnsemble::id, Function.identity()));
        return changes((id, now) -> isSame(Optional.ofNullable(known.get(id)), now));
    }

    private static boolean isSame(Optional<StoredEnsemble> before, Optional<StoredEnsemble> now) {
        return before.map(StoredEnsemble::generation).equals(now.map(StoredEnsemble::generation))
                && before.flatMap(StoredEnsemble::source).equals(now.flatMap(StoredEnsemble::source));
    }

    private ResourceChanges changes(ResourceChanges.Basis basis) {
        return new ResourceChanges(
                resources, finalizers, reader, readings, new ResourceForm(client.getKubernetesSerialization()), basis);
    }

    @Override
    public void accept(ZooKeeperEnsemble resource, SourceStatus source) {
        changes(ResourceChanges.Basis.ANY).accept(resource, source);
    }

    @Override
    public void mark(EnsembleId id, SourceStatus source) {
        changes(ResourceChanges.Basis.ANY).mark(id, source);
    }

    @Override
    public void remove(EnsembleId id, SourceStatus source) {
        changes(ResourceChanges.Basis.ANY).remove(id, source);
    }

    /**
     * Dry-runs an apply: the API server validates the resource, and calls the admission webhooks that support dry runs.
     */
    @Override
    public Optional<String> refusal(EnsembleId id, EnsembleSpec spec) {
        ZooKeeperEnsemble resource = new ZooKeeperEnsemble();
        resource.setMetadata(new ObjectMetaBuilder()
                .withNamespace(id.namespace())
                .withName(id.name())
                .build());
        resource.setSpec(spec);
        GenericKubernetesResource desired = new ResourceForm(client.getKubernetesSerialization())
                .of(resource, new SourceStatus("", "", "", null), reader.digest(spec));
        return ApiFailure.calling("try to accept " + id, () -> {
            try {
                resources.tryApply(desired);
                return Optional.empty();
            } catch (KubernetesClientException e) {
                ApiFailure failure = new ApiFailure(e);
                if (failure.refused() || failure.notFound()) {
                    return Optional.of(failure.message());
                }
                throw e;
            }
        });
    }

    @Override
    public void writeStatus(EnsembleId id, EnsembleStatus before, EnsembleStatus status) {
        JsonNode desired = CanonicalJson.tree(status);
        ApiFailure.calling("write the status of " + id, () -> {
            resources.change(id, stored -> {
                GenericKubernetesResource read = stored.filter(found -> hasStatus(found, before))
                        .orElseThrow(() -> new WriteConflictException(
                                "the status of " + id
                                        + (stored.isPresent() ? " was changed" : " does not exist any more")
                                        + "; expected the status that this cycle is based on",
                                null));
                if (!hasSameText(desired, statusOf(read)) && !isPrunedFrom(read, desired)) {
                    JsonNode kept = statusOf(resources.replaceStatus(read, (ObjectNode) desired));
                    if (hasSameText(desired, kept)) {
                        pruned.remove(id);
                    } else {
                        pruned.put(id, new Pruned(desired, kept));
                    }
                }
            });
            return id;
        });
    }

    /**
     * Compares as text, because the trees would always differ: a generation is written as a long and read back as an
     * int.
     */
    private static boolean hasSameText(JsonNode first, JsonNode second) {
        return first.toString().equals(second.toString());
    }

    private static JsonNode statusOf(GenericKubernetesResource resource) {
        return CanonicalJson.tree(resource.getAdditionalProperties().get("status"));
    }

    @Override
    public boolean isPrunedFrom(StoredEnsemble stored, EnsembleStatus written) {
        Pruned last = pruned.get(stored.id());
        return last != null
                && last.written().equals(CanonicalJson.tree(written))
                && client.getKubernetesSerialization()
                        .convertValue(last.kept(), EnsembleStatus.class)
                        .equals(stored.status());
    }

    private boolean isPrunedFrom(GenericKubernetesResource stored, JsonNode status) {
        Pruned last = pruned.get(ResourceReader.id(stored));
        return last != null && last.written().equals(status) && last.kept().equals(statusOf(stored));
    }

    private boolean hasStatus(GenericKubernetesResource stored, EnsembleStatus status) {
        JsonNode tree = CanonicalJson.tree(status);
        return isPrunedFrom(stored, tree)
                || readings.valid(stored)
                        .or(() -> readings.disallowed(stored))
                        .map(accepted -> CanonicalJson.tree(accepted.status()))
                        .filter(tree::equals)
                        .isPresent();
    }

    @Override
    public void publish(EnsembleId id, EnsembleEvent event) {
        events.publish(id, event);
    }

    @Override
    public History history(EnsembleId id) {
        return ApiFailure.calling("read the history of " + id, () -> histories.read(new ObjectNames(id)));
    }

    /** Returns the latest events since the daemon started. */
    public RecentEvents events() {
        return events.recent();
    }

    /** Skips a resource that is being deleted, because its teardown may already have deleted the history. */
    @Override
    public void writeHistory(EnsembleId id, History before, History history) {
        try {
            resources
                    .get(id)
                    .filter(KubernetesStore::remains)
                    .ifPresent(resource -> histories.write(new ObjectNames(id), before, history));
        } catch (KubernetesClientException e) {
            ApiFailure failure = new ApiFailure(e);
            if (!failure.isConflict()) {
                LogEntry.of("cannot write the history")
                        .with(LogKey.ENSEMBLE, id)
                        .with(LogKey.REASON, failure.message())
                        .warn(LOG);
            }
            throw failure.retryLater("write the history of " + id);
        }
    }
}
