package dev.ensembled.kubernetes;

import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.kubernetes.act.Claims;
import dev.ensembled.kubernetes.act.ConnectionMaps;
import dev.ensembled.kubernetes.act.CurrentShapes;
import dev.ensembled.kubernetes.act.Disruptions;
import dev.ensembled.kubernetes.act.KubernetesSteps;
import dev.ensembled.kubernetes.act.ServerSecrets;
import dev.ensembled.kubernetes.act.SpentPermits;
import dev.ensembled.kubernetes.act.StatefulSetOperations;
import dev.ensembled.kubernetes.client.Administration;
import dev.ensembled.kubernetes.client.ApiFailure;
import dev.ensembled.kubernetes.client.ClusterCache;
import dev.ensembled.kubernetes.client.EnsembleObjects;
import dev.ensembled.kubernetes.client.FreshObjects;
import dev.ensembled.kubernetes.client.RecentWrites;
import dev.ensembled.kubernetes.client.WatchDelay;
import dev.ensembled.kubernetes.observe.Budgets;
import dev.ensembled.kubernetes.observe.DriftConflict;
import dev.ensembled.kubernetes.observe.IncompletePods;
import dev.ensembled.kubernetes.observe.LastComparisons;
import dev.ensembled.kubernetes.observe.LastComparisons.Differences;
import dev.ensembled.kubernetes.observe.Members;
import dev.ensembled.kubernetes.observe.ObjectShapes;
import dev.ensembled.kubernetes.observe.ObjectStates;
import dev.ensembled.kubernetes.observe.PodEvents;
import dev.ensembled.kubernetes.observe.RevisionNames;
import dev.ensembled.kubernetes.observe.ServerLog;
import dev.ensembled.kubernetes.observe.ServerNames;
import dev.ensembled.kubernetes.observe.Topologies;
import dev.ensembled.kubernetes.observe.Volumes;
import dev.ensembled.kubernetes.observe.Workload;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.Platform;
import dev.ensembled.reconciler.desired.Aspects;
import dev.ensembled.reconciler.desired.Connections;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.Manifests;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.QuorumTls;
import dev.ensembled.reconciler.desired.Shape;
import dev.ensembled.reconciler.forecast.DryRun;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.observed.ObjectState;
import dev.ensembled.reconciler.observed.ObjectState.State;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Observed.Replicas;
import dev.ensembled.reconciler.observed.Revision;
import dev.ensembled.reconciler.observed.Revisions;
import dev.ensembled.reconciler.observed.Revisions.Unreleased;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.observed.Volume;
import dev.ensembled.reconciler.rollout.decision.Step;
import dev.ensembled.reconciler.rollout.situation.ReplicaCount;
import dev.ensembled.reconciler.rollout.situation.ToleratedDisruptions;
import dev.ensembled.reconciler.spec.model.Connection;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Runs ensembles as StatefulSets. An observation has these steps:
 *
 * <ol>
 *   <li>Read the objects from the cache. Read them from the API server instead if the read mode is fresh or the cache
 *       is behind our own last write.
 *   <li>Query every server that has an address for its state and the committed configuration.
 *   <li>Derive the current number of replicas from the responses.
 *   <li>Compare the objects with the manifests for that number of replicas. The comparison uses the released pod
 *       template, and also the desired one if the two differ.
 *   <li>Determine the revision that a new pod gets. The revision is known only while the StatefulSet is up to date and
 *       its controller has observed it.
 * </ol>
 */
public final class KubernetesPlatform implements Platform, DryRun {
    private static final Logger LOG = Logger.getLogger(KubernetesPlatform.class);
    private static final Set<State> UP_TO_DATE = Set.of(State.CURRENT, State.LAGGING);

    private final ClusterCache cache;
    private final FreshObjects fresh;
    private final Clock clock;
    private final Members members;
    private final Topologies topologies;
    private final ServerNames dns;
    private final ServerSecrets secrets;
    private final Claims claims;
    private final RevisionNames revisions;
    private final CurrentShapes shapes;
    private final DriftConflict conflict;
    private final LastComparisons comparisons;
    private final RecentWrites writes;
    private final Disruptions disruptions;
    private final KubernetesSteps steps;
    private final SpentPermits permits;
    private final ConnectionMaps connections;

    /**
     * Creates a platform.
     *
     * @param servers queries the given servers in parallel at their client addresses, and enforces its own deadline
     * @param administration sends requests to the servers as the super user
     */
    public KubernetesPlatform(
            KubernetesClient client,
            ClusterCache cache,
            Function<Map<Integer, HostPort>, Map<Integer, Server>> servers,
            Administration administration,
            Clock clock) {
        this.cache = cache;
        this.comparisons = new LastComparisons(cache.inMemory());
        this.writes = new RecentWrites(cache.inMemory());
        this.fresh = new FreshObjects(client);
        this.clock = clock;
        this.members = new Members(servers, new PodEvents(client, clock), new ServerLog(client, clock), clock);
        this.topologies = new Topologies(client, cache.inMemory(), clock);
        this.dns = new ServerNames(clock);
        this.secrets = ServerSecrets.of(client, clock);
        this.claims = new Claims(client);
        this.revisions = new RevisionNames(client, clock);
        this.shapes = new CurrentShapes(fresh, claims, secrets);
        this.conflict = new DriftConflict(clock);
        this.disruptions = new Disruptions(client, writes);
        this.permits = new SpentPermits(client, writes, clock);
        this.connections = new ConnectionMaps(client, cache.inMemory(), clock);
        this.steps = new KubernetesSteps(client, administration, shapes, writes, conflict);
    }

    @Override
    public Observed observe(Desired desired, EnsembleStatus status, ReadMode mode) {
        ObjectNames names = ObjectNames.of(desired);
        EnsembleObjects live = read(names, mode);
        Workload servers = Workload.of(live);
        // Resolve the names first, so that a slow DNS lookup does not make the servers' responses stale.
        Set<String> unresolved = dns.unresolved(names, live.pods(), mode);
        List<Member> observedMembers = members.of(desired, names, live, status, unresolved, () -> secrets.certificates()
                .access(desired));
        List<Volume> volumes = Volumes.of(names, live.claims(), live.statefulSet(), clock.instant());
        boolean remains = live.statefulSet().isPresent()
                || !live.pods().isEmpty()
                || !live.claims().isEmpty()
                || hasRestoredVolumes(desired, status);
        int wanted = ReplicaCount.wanted(desired, observedMembers, status, remains, volumes);
        int tolerated = ToleratedDisruptions.of(desired, observedMembers, status, clock.instant());
        Differences states = states(desired, live, wanted, tolerated, status.wasBootstrapped());
        Optional<Revision> target = target(states.objects(), live);
        List<Member> unified = target.map(now -> revisions.unified(names.id().namespace(), observedMembers, now))
                .orElse(observedMembers);
        Optional<Unreleased> unreleased = states.unreleased().isEmpty()
                ? Optional.empty()
                : Optional.of(Unreleased.of(states.aspects(), unified, states.unreleased()));
        Observed observed = new Observed(
                states.objects(),
                new Revisions(
                        target, unreleased, target.flatMap(now -> fallback(names, live, observedMembers, now, status))),
                unified,
                Budgets.of(names, live),
                live.statefulSet()
                        .map(set -> new Replicas(
                                ObjectShapes.replicas(set),
                                StatefulSetOperations.version(set),
                                IncompletePods.of(desired, live)))
                        .orElse(Replicas.NONE),
                remains,
                volumes,
                secrets.certificates().inUse(desired, servers.certificates()),
                secrets.problemOfUsers(desired, servers),
                status);
        return topologies.addTo(
                desired,
                observed.withConnection(Connections.of(desired, observedMembers, status.connection())),
                names,
                live,
                mode);
    }

    /** Whether a new ensemble's PVCs already exist. The StatefulSet would use them, so they may bring data. */
    private boolean hasRestoredVolumes(Desired desired, EnsembleStatus status) {
        boolean isNew = !status.wasBootstrapped() && status.memory().bootstrapVoters() == null;
        return isNew
                && ApiFailure.calling(
                        "read the PVCs of " + desired.id(),
                        () -> claims.existBefore(
                                ObjectNames.of(desired), desired.membership().ids()));
    }

    @Override
    public Outcome act(Desired desired, Step.OfPlatform step) {
        return ApiFailure.calling(step.describe(), () -> steps.take(desired, step));
    }

    @Override
    public void removePermit(Desired desired, Instance instance) {
        permits.remove(ObjectNames.of(desired), instance);
    }

    @Override
    public void publish(Desired desired, Connection connection) {
        ObjectNames names = ObjectNames.of(desired);
        connections.publish(names, connection, cache.read(names));
    }

    @Override
    public Revision targetRevision(Desired desired) {
        return ApiFailure.calling("read the objects of " + desired.id(), () -> {
            Shape now = shapes.of(desired, desired.members().size());
            Shape finalShape =
                    now.with(now.tls().withQuorum(QuorumTls.of(desired.spec()))).withWantedVolumes(desired);
            return new Revision("wanted", Manifests.of(desired, finalShape).aspects());
        });
    }

    @Override
    public Outcome evict(EnsembleId ensemble, Instance instance) {
        return ApiFailure.calling(
                "try the eviction of pod " + instance.name(),
                () -> disruptions.tryEviction(new ObjectNames(ensemble), instance));
    }

    /** Returns the super user passwords that an ensemble's servers may accept, newest first. */
    public List<String> superPasswords(EnsembleId id) {
        ObjectNames names = new ObjectNames(id);
        return ApiFailure.calling(
                "read Secret/" + names.superSecret(), () -> secrets.superUser().passwords(names));
    }

    private Differences states(Desired desired, EnsembleObjects live, int wanted, int tolerated, boolean formed) {
        Workload servers = Workload.of(live);
        return ApiFailure.calling("read a Secret of " + desired.id(), () -> {
            Shape shape = shapes.of(desired, servers, wanted).tolerating(tolerated);
            List<ObjectState> secretStates = secrets.states(desired, servers, formed);
            Differences others =
                    comparisons.of(desired, shape, live, manifests -> compare(desired, manifests, live, formed));
            return new Differences(
                    Stream.concat(secretStates.stream(), others.objects().stream())
                            .toList(),
                    others.unreleased().isEmpty()
                            ? List.of()
                            : Stream.concat(secretStates.stream(), others.unreleased().stream())
                                    .toList(),
                    others.aspects());
        });
    }

    private Differences compare(Desired desired, Manifests manifests, EnsembleObjects live, boolean formed) {
        boolean lagging = live.statefulSet()
                .filter(set -> ObjectShapes.lags(desired, set, live))
                .isPresent();
        ObjectNames names = ObjectNames.of(desired);
        List<ObjectState> wanted = new ObjectStates(names, live, formed, lagging, conflict).of(manifests);
        return shapes.holding(names, manifests, live)
                .map(held -> new ObjectStates(names, live, formed, false, true, conflict).of(held))
                .map(released -> new Differences(released, wanted, manifests.aspects()))
                .orElseGet(() -> new Differences(wanted, List.of(), Map.of()));
    }

    /**
     * Finds the sanity-tested revision through a pod that still runs it. Such a pod also keeps Kubernetes from deleting
     * the ControllerRevision.
     */
    private static Optional<Revision> fallback(
            ObjectNames names, EnsembleObjects live, List<Member> members, Revision target, EnsembleStatus status) {
        return members.stream()
                .flatMap(member -> member.instance().stream())
                .filter(instance -> instance.revision().equals(status.memory().sanityTestedRevision()))
                .filter(instance ->
                        !instance.aspects().isEmpty() && !instance.aspects().equals(target.aspects()))
                .filter(instance -> live.pods().stream()
                        .anyMatch(pod -> pod.getMetadata().getName().equals(instance.name())
                                && ObjectShapes.keepsLogOf(
                                        names, live.statefulSet().orElseThrow(), pod)))
                .findFirst()
                .map(instance -> new Revision(instance.revision(), instance.aspects()));
    }

    private EnsembleObjects read(ObjectNames names, ReadMode mode) {
        // An ensemble that is not adopted yet lacks the labels that the informers select.
        boolean watched =
                names.adopted().isEmpty() || cache.read(names).statefulSet().isPresent();
        if (mode == ReadMode.CACHED && cache.synced(names.id().namespace()) && watched) {
            Optional<EnsembleObjects> view =
                    WatchDelay.await(() -> cache.read(names), read -> !writes.missingIn(read, names));
            if (view.isPresent()) {
                return view.get();
            }
            LogEntry.of("cache does not contain our last write yet")
                    .with(LogKey.ENSEMBLE, names.id())
                    .debug(LOG);
        }
        EnsembleObjects read = ApiFailure.calling("read the objects of " + names.id(), () -> fresh.read(names));
        writes.settle(read, names);
        return read;
    }

    private static Optional<Revision> target(List<ObjectState> states, EnsembleObjects live) {
        boolean upToDate = states.stream()
                .anyMatch(state -> state.kind().equals("StatefulSet") && UP_TO_DATE.contains(state.state()));
        return live.statefulSet()
                .filter(set -> upToDate && ObjectStates.observed(set))
                .filter(set -> set.getStatus().getUpdateRevision() != null)
                .map(set -> new Revision(
                        set.getStatus().getUpdateRevision(),
                        Aspects.of(set.getSpec().getTemplate().getMetadata().getAnnotations())));
    }
}
