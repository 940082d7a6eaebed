package dev.ensembled.reconciler.simulation.model;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.LogVolume;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Observed.Replicas;
import dev.ensembled.reconciler.observed.Revision;
import dev.ensembled.reconciler.observed.Revisions;
import dev.ensembled.reconciler.observed.Revisions.Unreleased;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.observed.Server.Role;
import dev.ensembled.reconciler.rollout.situation.ReplicaCount;
import dev.ensembled.reconciler.rollout.situation.ToleratedDisruptions;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds the daemon's observation: objects and pods from an API snapshot, servers from their current responses. */
public final class ObservationBuilder {
    private static final long TRANSFERRED_BYTES = 64L << 20;
    private final ModelCluster cluster;

    public ObservationBuilder(ModelCluster cluster) {
        this.cluster = cluster;
    }

    public Observed build(Desired desired, EnsembleStatus status, ApiSnapshot snapshot) {
        List<Member> members = members(desired, snapshot);
        int replicas =
                ReplicaCount.required(desired, members, status, snapshot.hasRemainingObjects(), snapshot.volumes());
        int maxUnavailable = Math.min(
                desired.spec().budget().maxUnavailable(),
                ToleratedDisruptions.of(desired, members, status, Instant.ofEpochMilli(cluster.now())));
        boolean outdatedClaimTemplates = snapshot.hasOutdatedClaimTemplates(desired, bytes(desired));
        ModelTemplate desiredTemplate = snapshot.templateFor(ModelTemplate.of(desired.spec()));
        ModelTemplate released = snapshot.applied().orElse(desiredTemplate);
        boolean isUnreleased = !released.equals(desiredTemplate);
        Optional<Unreleased> unreleased = isUnreleased
                ? Optional.of(Unreleased.of(
                        desiredTemplate.aspects(),
                        members,
                        snapshot.objects(desiredTemplate, replicas, maxUnavailable, outdatedClaimTemplates)))
                : Optional.empty();
        Optional<Revision> fallback = members.stream()
                .flatMap(member -> member.instance().stream())
                .filter(instance -> instance.revision().equals(status.memory().sanityTestedRevision())
                        && !instance.revision().equals(released.id()))
                .filter(instance -> hasSameLogVolume(instance, released))
                .map(instance -> new Revision(instance.revision(), instance.aspects()))
                .findFirst();
        return new Observed(
                        snapshot.objects(released, replicas, maxUnavailable, outdatedClaimTemplates && !isUnreleased),
                        new Revisions(snapshot.target(), unreleased, fallback),
                        members,
                        snapshot.budgets(),
                        new Replicas(
                                snapshot.replicas(),
                                snapshot.applied().isPresent() ? "1" : "",
                                snapshot.target().isPresent() ? snapshot.incomplete() : Set.of()),
                        snapshot.hasRemainingObjects(),
                        snapshot.volumes(),
                        List.of(),
                        "",
                        status)
                .withTopology(cluster.nodes.topology());
    }

    /** As on Kubernetes, a revision is not withdrawn if that would move the transaction log. */
    private static boolean hasSameLogVolume(Instance instance, ModelTemplate released) {
        return released.log() != LogVolume.LEAVING && ModelTemplate.logOf(instance.revision()) == released.log();
    }

    private static long bytes(Desired desired) {
        String gibibytes = desired.spec().storage().size().replace("Gi", "");
        return Long.parseLong(gibibytes) * Disk.GIB;
    }

    private List<Member> members(Desired desired, ApiSnapshot snapshot) {
        List<Member> members = new ArrayList<>();
        for (int i = 1; i <= Math.max(desired.members().size(), snapshot.highestId()); i++) {
            int id = i;
            members.add(
                    id <= cluster.members.size()
                            ? new Member(
                                    id,
                                    snapshot.instance(id).map(instance -> withProblem(instance, cluster.member(id))
                                            .transferredBytes(transferredBytes(cluster.member(id)))
                                            .unresolvedName(
                                                    Optional.of(instance.name()).filter(name -> cluster.dnsIsDown()))
                                            .build()),
                                    server(cluster.member(id)),
                                    Optional.of(new HostPort("member", id)))
                            : new Member(id, Optional.empty(), new Server.Down("no instance"), Optional.empty()));
        }
        return members;
    }

    /**
     * As on Kubernetes, the node's liveness is checked at observation time, regardless of the pod's status.
     */
    private Instance.Builder withProblem(Instance instance, ModelMember member) {
        boolean unresponsive = instance.phase() == Instance.Phase.RUNNING
                && !instance.ready()
                && member.isUnresponsive(cluster.now())
                && cluster.now() >= member.nodeDownUntil;
        return unresponsive ? instance.toBuilder().unresponsive("restart") : instance.toBuilder();
    }

    private Optional<Long> transferredBytes(ModelMember member) {
        return member.readable(cluster.now()) && cluster.learners.isTransferringSnapshot(member)
                ? Optional.of(TRANSFERRED_BYTES)
                : Optional.empty();
    }

    Server server(ModelMember member) {
        if (!member.readable(cluster.now())) {
            return new Server.Unknown("timed out", Server.Failure.NO_RESPONSE);
        }
        return switch (member.mode) {
            case OFF, WAITING, BOOTING -> new Server.Down("nothing is listening");
            case LOOKING -> new Server.NotServing("looking");
            case SYNCING -> new Server.NotServing("syncing");
            case SERVING -> member.responses.misreport(cluster.now()).orElseGet(() -> serving(member));
        };
    }

    private Server serving(ModelMember member) {
        boolean reportsLearners =
                member.isLeader && !member.stale && member.responses.role(Role.LEADER, cluster.now()) == Role.LEADER;
        return new Server.Serving(
                member.responses.role(member.role(), cluster.now()),
                member.disk.zxid,
                member.activeMembership,
                reportsLearners ? countSyncedLearners(member, true) : 0,
                reportsLearners ? countSyncedLearners(member, false) : 0,
                reportsLearners ? countLearners(member) : 0,
                0,
                Instant.ofEpochMilli(member.modeSince),
                member.template.reportedVersion(),
                Map.of());
    }

    private int countSyncedLearners(ModelMember leader, boolean voting) {
        int count = 0;
        for (ModelMember member : cluster.members) {
            boolean counted = voting
                    ? leader.activeMembership.voters().contains(member.id) && member.votes()
                    : member.role() == Role.OBSERVER;
            if (member != leader && counted && member.inSync(cluster.now())) {
                count++;
            }
        }
        return count;
    }

    private int countLearners(ModelMember leader) {
        int count = 0;
        for (ModelMember member : cluster.members) {
            if (member != leader && member.connected(cluster.now())) {
                count++;
            }
        }
        return count;
    }
}
