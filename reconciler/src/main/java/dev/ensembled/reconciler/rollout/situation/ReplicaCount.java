package dev.ensembled.reconciler.rollout.situation;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.Desired.MemberSlot;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.Volume;
import dev.ensembled.reconciler.observed.Volume.Origin;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import java.util.List;
import java.util.Optional;

/** How many replicas exist, from member 1 on, as a StatefulSet numbers its pods. */
public final class ReplicaCount {
    private ReplicaCount() {}

    /**
     * Returns the minimum number of replicas. The bootstrap members start together; later a replica is added only when
     * the previous one has joined, and none is removed while its server is in the committed membership. None is added while
     * servers of a former owner remain, since nothing can join them. There is none while a backup is put on the volumes,
     * or the ensemble is stopped.
     *
     * @param remains whether anything exists that may hold data of this ensemble
     * @param volumes of the ensemble, including volumes of servers that no longer exist: where the membership is not
     *     known, every server that may be a member has to start
     */
    public static int wanted(
            Desired desired, List<Member> members, EnsembleStatus status, boolean remains, List<Volume> volumes) {
        if (status.memory().restoreSource().isPresent() || status.memory().keepsStopped()) {
            return 0;
        }
        if (!Bootstrap.isBootstrapped(members, status, remains)) {
            return desired.replicasUpTo(
                    Bootstrap.bootstrapMembership(desired, status).highest());
        }
        Optional<Membership> committed = Bootstrap.committed(members, status);
        if (committed.isEmpty()) {
            int known = volumes.stream()
                    .filter(volume -> volume.origin() != Origin.DELETED)
                    .mapToInt(volume -> desired.replicasUpTo(volume.member()))
                    .max()
                    .orElse(0);
            return Math.max(desired.members().size(), known);
        }
        int next = desired.members().stream()
                .mapToInt(MemberSlot::id)
                .filter(id -> !committed.get().has(id) && !hasServersOfFormerOwner(desired, members))
                .min()
                .orElse(desired.firstId());
        return desired.replicasUpTo(Math.max(committed.get().highest(), next));
    }

    private static boolean hasServersOfFormerOwner(Desired desired, List<Member> members) {
        return desired.spec().adopt() != null
                && members.stream()
                        .flatMap(member -> member.instance().stream())
                        .anyMatch(instance -> instance.aspects().isEmpty());
    }
}
