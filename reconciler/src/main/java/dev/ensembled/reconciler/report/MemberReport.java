package dev.ensembled.reconciler.report;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Instance.Disk;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.plan.EffectiveState;
import dev.ensembled.reconciler.rollout.repair.Evidence;
import dev.ensembled.reconciler.rollout.repair.HungMember;
import dev.ensembled.reconciler.rollout.repair.StrandedMembers;
import dev.ensembled.reconciler.rollout.situation.Mode;
import dev.ensembled.reconciler.rollout.situation.Situation;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * Derives the status of one member. Later decisions rely on it for the member's last acknowledged zxid, how long it
 * has had its role, and how it differs from the spec.
 *
 * @param previousEntry the member's entry in the previous status
 */
record MemberReport(Member member, Optional<MemberStatus> previousEntry, Situation situation) {

    static MemberStatus of(Member member, EnsembleStatus previousStatus, Situation situation, String now) {
        Optional<MemberStatus> lastStatus = previousStatus.members().stream()
                .filter(status -> status.id() == member.id())
                .findFirst();
        return new MemberReport(member, lastStatus, situation).status(now);
    }

    private MemberStatus status(String now) {
        String role = role();
        String revision = member.instance().map(Instance::revision).orElse(null);
        boolean isReady = member.instance().map(Instance::ready).orElse(false);
        boolean isUnchanged = previousEntry
                .filter(status -> role.equals(status.role())
                        && Objects.equals(revision, status.revision())
                        && Objects.equals(isReady, status.ready()))
                .isPresent();
        return new MemberStatus(
                member.id(),
                member.instance().map(Instance::name).orElse(null),
                role,
                zxid(previousEntry.map(MemberStatus::zxidOrZero).orElse(0L)),
                revision,
                isReady,
                isUnchanged ? previousEntry.orElseThrow().since() : now,
                drift(),
                firstDriftedInstance(),
                member.instance().flatMap(Instance::location).orElse(null));
    }

    /** Keeps the previous drift while the server is not serving, so that the drift is still known after the restart. */
    private String drift() {
        return member.isServing()
                ? currentDrift().orElse(null)
                : previousEntry.map(MemberStatus::drift).orElse(null);
    }

    /**
     * Returns the instance in which the drift was first seen. If a later instance has the same drift, the restart did
     * not help.
     */
    private String firstDriftedInstance() {
        String drift = drift();
        Optional<String> firstInstance = previousEntry
                .filter(status -> status.drift() != null && status.drift().equals(drift))
                .map(MemberStatus::driftOf);
        return drift == null
                ? null
                : firstInstance.or(() -> member.instance().map(Instance::uid)).orElse(null);
    }

    private Optional<String> currentDrift() {
        return situation
                .observed()
                .target()
                .filter(target -> situation.isReleased())
                .flatMap(target -> member.instance()
                        .filter(candidate -> candidate.revision().equals(target.id())))
                .flatMap(instance -> EffectiveState.describeDrift(situation.desired(), member));
    }

    /**
     * If a member claims not to be serving but other members contradict it, its role is reported as unknown. This
     * records the contradiction in the status for later cycles.
     */
    private String role() {
        if (member.instance().isEmpty() && situation.mode() == Mode.STOPPED) {
            return MemberStatus.STOPPED;
        } else if (StrandedMembers.isStranded(situation, member)) {
            return MemberStatus.STRANDED;
        } else if (HungMember.isConfirmed(situation, member)) {
            return MemberStatus.HUNG;
        }
        return member.instance()
                .filter(instance -> !member.isServing() && instance.phase() != Instance.Phase.RUNNING)
                .map(MemberReport::phase)
                .orElseGet(() -> Evidence.contradiction(situation, member).isPresent()
                        ? new Server.Unknown("").statusRole()
                        : member.server().statusRole());
    }

    /** The platform reports a server as crashed even if it is merely waiting for a start permit. */
    private static String phase(Instance instance) {
        boolean isWaiting =
                instance.isKnownNotRunning() && (instance.disk() == Disk.BLANK || instance.disk() == Disk.FOREIGN);
        return isWaiting ? MemberStatus.NOT_STARTED : instance.phase().name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the member's current zxid, or the highest previously reported one if that is higher. A zxid whose low 32
     * bits are zero is ignored. A newly elected leader reports such a zxid, but it does not correspond to a transaction
     * and may not survive a restart.
     */
    private String zxid(long recordedZxid) {
        long currentZxid = member.server()
                .serving()
                .map(Server.Serving::zxid)
                .filter(zxid -> (zxid & 0xffffffffL) != 0)
                .orElse(0L);
        long highestZxid = Long.compareUnsigned(currentZxid, recordedZxid) > 0 ? currentZxid : recordedZxid;
        return highestZxid == 0 ? null : "0x" + Long.toHexString(highestZxid);
    }
}
