package dev.ensembled.kubernetes.observe;

import dev.ensembled.kubernetes.client.EnsembleObjects;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.Desired.MemberSlot;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.SaslUsers;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Instance.Problem;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.observed.TlsAccess;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.VitalSign;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Clock;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Observes an ensemble's members. They are the union of the members that have a pod, the members in the spec, and the
 * members in the committed configuration.
 */
public record Members(
        Function<Map<Integer, HostPort>, Map<Integer, Server>> servers, PodEvents events, ServerLog log, Clock clock) {
    /**
     * Returns the members.
     *
     * @param unresolved the server names that DNS does not resolve
     * @param tls supplies the credentials for TLS connections to the servers; empty if they have no certificate for
     *     clients
     */
    public List<Member> of(
            Desired desired,
            ObjectNames names,
            EnsembleObjects live,
            EnsembleStatus status,
            Set<String> unresolved,
            Supplier<Optional<TlsAccess>> tls) {
        ClientPorts ports = ClientPorts.of(names, live, tls);
        Map<Integer, Pod> pods = ports.pods();
        ServerAnswers responses = ServerAnswers.of(ports, desired.spec().tls().requiredForClients(), servers);
        Map<Integer, HostPort> addresses = responses.addresses();
        Map<Integer, Server> answers = responses.servers();

        Set<Integer> ids = new TreeSet<>(pods.keySet());
        desired.members().stream().map(MemberSlot::id).forEach(ids::add);
        ids.addAll(committed(answers.values(), status));
        return ids.stream()
                .map(id -> pods.containsKey(id)
                        ? member(
                                id,
                                pods.get(id),
                                Optional.ofNullable(addresses.get(id)),
                                answers,
                                live.claims(),
                                status,
                                Optional.of(names.host(id)).filter(unresolved::contains))
                        : missing(id, names, live, status))
                .toList();
    }

    /**
     * Returns the ids in the newest committed configuration that a server reports, or else in the last one observed.
     */
    private static Set<Integer> committed(Collection<Server> answers, EnsembleStatus status) {
        Set<Integer> lastSeen = new TreeSet<>(status.voters());
        lastSeen.addAll(status.observers());
        return Membership.newest(answers.stream()).map(Membership::ids).orElse(lastSeen);
    }

    private Member member(
            int id,
            Pod pod,
            Optional<HostPort> address,
            Map<Integer, Server> answers,
            List<PersistentVolumeClaim> claims,
            EnsembleStatus status,
            Optional<String> unresolvedName) {
        Server silent = new Server.Unknown("no response");
        Server server =
                address.isPresent() ? answers.getOrDefault(id, silent) : new Server.Down("pod has no IP address");
        Instance instance = instance(pod, server, claims, status).toBuilder()
                .unresolvedName(unresolvedName)
                .build();
        boolean users = SaslUsers.fingerprint(instance.aspects()).isPresent();
        return new Member(id, Optional.of(instance), server, address.map(reached -> reached.withUsers(users)));
    }

    private Member missing(int id, ObjectNames names, EnsembleObjects live, EnsembleStatus status) {
        // Nothing in the cluster shows how long a pod has been missing, so the ensemble's status records it.
        String reason = status.missingSince(id)
                .flatMap(since -> events.release(names, names.pod(id), since)
                        .or(() -> live.statefulSet().flatMap(set -> whyNotCreated(names.pod(id), set, live, since))))
                .orElse("pod does not exist");
        return new Member(id, Optional.empty(), new Server.Down(reason), Optional.empty());
    }

    private Optional<String> whyNotCreated(String pod, StatefulSet set, EnsembleObjects live, Instant since) {
        return IncompletePods.terminatingClaim(pod, set, live)
                .map(claim -> "its PVC " + claim.getMetadata().getName() + " is still being deleted (finalizers: "
                        + String.join(", ", claim.getFinalizers()) + ")")
                .or(() -> events.refusal(set, pod, since));
    }

    private Instance instance(Pod pod, Server server, List<PersistentVolumeClaim> claims, EnsembleStatus status) {
        List<PersistentVolumeClaim> used =
                claims.stream().filter(claim -> uses(pod, claim)).toList();
        Set<String> volumes = used.stream()
                .flatMap(claim -> Stream.ofNullable(claim.getSpec().getVolumeName()))
                .collect(Collectors.toSet());
        PodPhase podPhase = events.explained(pod, PodPhase.of(pod, clock.instant()));
        PodPhase phase = podPhase.problem() == Problem.UNSCHEDULABLE
                ? used.stream()
                        .filter(Volumes::isEmpty)
                        .findFirst()
                        .map(claim -> events.explained(podPhase, claim))
                        .orElse(podPhase)
                : events.explained(pod, podPhase, volumes);
        boolean lacksData = PodPhase.isFailedMount(volumes, phase.reason(), phase.message());
        Instance.Builder instance =
                Instances.of(pod, phase).toBuilder().problem(lacksData ? Problem.DATA_VOLUME : phase.problem());
        if (phase.problem() == Problem.NONE && log.isUnresponsive(pod, phase, server)) {
            instance.unresponsive(new PodCommands(pod).delete());
        }
        return instance.moved(log.moved(pod, phase, server))
                .diagnosis(log.diagnosis(pod, phase, server))
                .diskReport(log.diskReport(pod, phase, server, suspectsDisk(status), mayBeFilling(server, used)))
                .build();
    }

    private static boolean suspectsDisk(EnsembleStatus status) {
        return Stream.of(VitalSign.VOLUME, VitalSign.DISK, VitalSign.BACKLOG, VitalSign.ELECTIONS)
                .anyMatch(sign -> status.isTrue(sign.condition()));
    }

    /**
     * Only a hint: the size of a transaction log includes preallocated space, and a volume may be larger than its PVC.
     */
    private static boolean mayBeFilling(Server server, List<PersistentVolumeClaim> claims) {
        long fileBytes =
                server.serving().map(serving -> serving.load().fileBytes()).orElse(0L);
        return claims.stream()
                .mapToLong(Volumes::capacity)
                .anyMatch(capacity -> capacity > 0 && fileBytes > capacity / 2);
    }

    private static boolean uses(Pod pod, PersistentVolumeClaim claim) {
        return pod.getSpec().getVolumes().stream()
                .map(Volume::getPersistentVolumeClaim)
                .filter(Objects::nonNull)
                .anyMatch(used -> used.getClaimName().equals(claim.getMetadata().getName()));
    }
}
