package dev.ensembled.local;

import dev.ensembled.local.process.LocalServices;
import dev.ensembled.local.process.Ports;
import dev.ensembled.local.process.ProcessRecord;
import dev.ensembled.local.process.ServerConfiguration;
import dev.ensembled.local.process.ServerSlot;
import dev.ensembled.local.process.SlotState;
import dev.ensembled.local.process.Supervisor;
import dev.ensembled.reconciler.desired.CertificateUse;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.SaslUsers;
import dev.ensembled.reconciler.desired.ServerTls;
import dev.ensembled.reconciler.observed.Budget;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Instance.Problem;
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
import dev.ensembled.reconciler.rollout.situation.ReplicaCount;
import dev.ensembled.reconciler.spec.model.Connection;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.zookeeper.ServerProbe;
import dev.ensembled.zookeeper.credentials.ServerCertificates;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Observes the processes of one ensemble and queries their servers, without side effects. Thread-safe. */
final class LocalObserver {
    /** On a busy machine, a healthy server occasionally misses a probe. */
    private static final Duration UNRESPONSIVE_AFTER = Duration.ofSeconds(15);

    private final Supervisor supervisor;
    private final ServerProbe probe;
    private final ServerCertificates certificates;
    private final Clock clock;
    private final ReadyTransitions readySince = new ReadyTransitions();

    LocalObserver(Supervisor supervisor, ServerProbe probe, ServerCertificates certificates, Clock clock) {
        this.supervisor = supervisor;
        this.probe = probe;
        this.certificates = certificates;
        this.clock = clock;
    }

    /**
     * Observes the ensemble once.
     *
     * @param applied the last applied configuration
     * @param desiredConfiguration computes the configuration for newly started servers from the observed members
     * @param withData the ids of the servers that may have data
     */
    Observed observe(
            Desired desired,
            Optional<AppliedConfiguration> applied,
            Function<List<Member>, ServerConfiguration> desiredConfiguration,
            SortedSet<Integer> withData,
            EnsembleStatus status) {
        SortedMap<Integer, ServerSlot> slots = supervisor.slots(desired.id());
        // Read before the servers are queried, so that a new process's answer is not attributed to its predecessor.
        Map<Integer, SlotState> states = new HashMap<>();
        slots.forEach((id, slot) -> states.put(id, slot.state()));
        Map<Integer, Server> servers = servers(slots, states);
        status.members().forEach(reported -> Optional.ofNullable(states.get(reported.id()))
                .flatMap(SlotState::record)
                .ifPresent(process -> readySince.recall(slotName(desired.id(), reported.id()), process, reported)));
        Set<Integer> ids = new TreeSet<>(slots.keySet());
        desired.members().forEach(slot -> ids.add(slot.id()));
        List<Member> members = ids.stream()
                .map(id -> member(desired.id(), id, slots.get(id), states.get(id), servers.get(id)))
                .toList();
        List<Volume> volumes = withData.stream().map(id -> volume(desired, id)).toList();
        int replicas = ReplicaCount.wanted(desired, members, status, !withData.isEmpty(), volumes);
        ServerConfiguration next = desiredConfiguration.apply(members);
        Set<CertificateUse> inUse = AppliedConfiguration.certificates(applied);
        ServerConfiguration released = applied.map(AppliedConfiguration::target).orElse(next);
        List<ObjectState> stores = certificates.states(desired, inUse, () -> supervisor.aspects(desired.id()));
        ObjectState configuration = configuration(desired.id(), applied, released, replicas);
        Optional<Unreleased> unreleased = next.differences(released).isEmpty()
                ? Optional.empty()
                : Optional.of(Unreleased.of(
                        next.aspects(), members, append(stores, configuration(desired.id(), applied, next, replicas))));
        // Local mode reports no fallback revision. A crashed process restarts from the last applied configuration, so a
        // withdrawal would also revert the failing server, and the revision would be retried forever.
        return new Observed(
                        append(stores, configuration),
                        new Revisions(
                                Optional.of(revision(released))
                                        .filter(target -> configuration.state() == State.CURRENT),
                                unreleased,
                                Optional.empty()),
                        members,
                        List.of(budget(desired, slots.keySet(), members)),
                        new Replicas(slots.size(), ""),
                        !withData.isEmpty(),
                        volumes,
                        certificates.inUse(desired, inUse),
                        "",
                        status)
                .withConnection(connection(slots));
    }

    /** Lists the servers' own addresses, because local mode has no Service. */
    private static Optional<Connection> connection(SortedMap<Integer, ServerSlot> slots) {
        Optional<String> secure = joined(slots.values().stream()
                .flatMap(slot ->
                        slot.settings().map(settings -> LocalServices.addresses(settings, slot.ports())).stream())
                .flatMap(services -> Stream.ofNullable(services.get(ServerTls.PORT_NAME))));
        return joined(slots.values().stream().map(slot -> address(slot).toString()))
                .map(servers -> new Connection(null, servers, null, secure.orElse(null)));
    }

    private static Optional<String> joined(Stream<String> addresses) {
        return addresses.reduce((first, next) -> first + "," + next);
    }

    private static List<ObjectState> append(List<ObjectState> stores, ObjectState configuration) {
        return Stream.concat(stores.stream(), Stream.of(configuration)).toList();
    }

    private static Revision revision(ServerConfiguration configuration) {
        return new Revision(configuration.revision(), configuration.aspects());
    }

    /** A directory has no size limit, so its size is reported as the size in the spec. */
    private static Volume volume(Desired desired, int member) {
        long bytes = Quantity.getAmountInBytes(
                        Quantity.parse(desired.spec().storage().size()))
                .longValue();
        String directory = desired.id() + "/" + member;
        return Volume.of(directory, "data", member, bytes, bytes);
    }

    private Map<Integer, Server> servers(Map<Integer, ServerSlot> slots, Map<Integer, SlotState> states) {
        Map<Integer, HostPort> running = new HashMap<>();
        slots.forEach((id, slot) -> {
            if (states.get(id).running()) {
                running.put(id, address(slot));
            }
        });
        return probe.askAll(running);
    }

    private static HostPort address(ServerSlot slot) {
        return new HostPort(Ports.LOOPBACK, slot.ports().client());
    }

    private Member member(EnsembleId ensemble, int id, ServerSlot slot, SlotState state, Server answer) {
        if (slot == null || state.record().isEmpty()) {
            return new Member(
                    id,
                    Optional.empty(),
                    new Server.Down("process not started"),
                    Optional.ofNullable(slot).map(LocalObserver::address));
        }
        Server server = answer == null ? new Server.Down("process not running: " + state.message()) : answer;
        Instance instance = instance(ensemble, id, state, server).toBuilder()
                .diskReport(slot.diskReport(state))
                .heapOf(slot.jvmOptions(state))
                .diagnosis(slot.diagnosis(state, server))
                .build();
        boolean users = SaslUsers.fingerprint(instance.aspects()).isPresent();
        return new Member(
                id, Optional.of(instance), server, Optional.of(address(slot).withUsers(users)));
    }

    private Instance instance(EnsembleId ensemble, int id, SlotState state, Server server) {
        ProcessRecord process = state.record().orElseThrow();
        String slot = slotName(ensemble, id);
        Instant since = readySince.of(slot, process, server, clock.instant());
        // Once this process has served, the exit reason of the previous process no longer applies.
        boolean hasServed = state.running() && readySince.hasServed(slot, process);
        Instance.Builder instance = Instance.builder(ensemble.name() + "-" + (id - 1), process.uid(), process.created())
                .revision(process.revision(), process.aspects())
                .phase(state.phase())
                .problem(hasServed ? Problem.NONE : state.problem())
                .reason(hasServed ? "" : state.reason())
                .message(hasServed ? "" : state.message())
                .starting(state.running() && !hasServed)
                .ready(server.isServing(), since)
                // A server that responds has loaded its data.
                .disk(server.isDown() ? state.disk() : Instance.Disk.FINE)
                .permit(state.permit());
        boolean unresponsive = server.timedOut()
                && (hasServed || state.problem() == Problem.NONE)
                && clock.instant().isAfter(since.plus(UNRESPONSIVE_AFTER));
        return (unresponsive ? instance.unresponsive("kill -9 " + process.pid()) : instance).build();
    }

    private static String slotName(EnsembleId ensemble, int id) {
        return ensemble + "/" + id;
    }

    private static ObjectState configuration(
            EnsembleId id, Optional<AppliedConfiguration> applied, ServerConfiguration target, int replicas) {
        if (applied.isEmpty()) {
            return new ObjectState("Configuration", id.name(), State.MISSING, List.of(), "");
        }
        List<String> differences =
                new ArrayList<>(target.differences(applied.get().target()));
        if (applied.get().replicas() < replicas) {
            differences.add("replicas");
        }
        return new ObjectState(
                "Configuration", id.name(), differences.isEmpty() ? State.CURRENT : State.OUTDATED, differences, "");
    }

    /** Emulates a PDB with the spec's maxUnavailable. */
    private static Budget budget(Desired desired, Set<Integer> covered, List<Member> members) {
        long ready = members.stream()
                .filter(member -> covered.contains(member.id()) && member.serves())
                .count();
        int needed = covered.size() - desired.spec().budget().maxUnavailable();
        return new Budget(desired.id().name() + "-budget", covered, (int) Math.max(0, ready - needed), true);
    }
}
