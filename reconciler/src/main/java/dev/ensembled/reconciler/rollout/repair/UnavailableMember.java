package dev.ensembled.reconciler.rollout.repair;

import dev.ensembled.reconciler.observed.Cause;
import dev.ensembled.reconciler.observed.Diagnosis;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Instance.Phase;
import dev.ensembled.reconciler.observed.Instance.Problem;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.rollout.change.Release;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.gate.GateCheck.Closed;
import dev.ensembled.reconciler.rollout.gate.PeerNames;
import dev.ensembled.reconciler.rollout.situation.Bootstrap;
import dev.ensembled.reconciler.rollout.situation.ProgressDeadline;
import dev.ensembled.reconciler.rollout.situation.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Explains why a member is unavailable, how long the rollout waits for it, and at which gate the ensemble then stalls.
 * All of this is derived from the observation, so it survives a daemon restart.
 */
final class UnavailableMember {
    /** The approximate polling interval for members that are transferring data. */
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(10);

    /**
     * How long a member is reported simply as starting, capped by the progress deadline. After that, the cause of the
     * delay is reported.
     */
    private static final Duration NORMAL_START_TIME = Duration.ofSeconds(60);

    /**
     * How long dropped connections are considered normal. A server briefly closes its connections whenever it loses its
     * leader.
     */
    private static final Duration ELECTION_GRACE_PERIOD = Duration.ofSeconds(5);

    /** Gates for problems that may be fixed by a new revision. */
    private static final Set<Gate> GATES_FIXABLE_BY_PUSH = Set.of(Gate.MEMBER_MAX_BUFFER, Gate.MEMBER_VOLUME_OWNER);

    private final Situation situation;
    private final Member member;
    private final ProgressDeadline progressDeadline;

    private UnavailableMember(Situation situation, Member member) {
        this.situation = situation;
        this.member = member;
        this.progressDeadline = ProgressDeadline.of(situation, member);
    }

    /** Waits for a member until its progress deadline (docs/invariants.md, rule 6). */
    static Optional<Closed> of(Situation situation, Member member) {
        return HungMember.describe(situation, member)
                .or(new UnavailableMember(situation, member)::waitOrStall)
                .map(closed -> PeerNames.explain(situation, member, closed));
    }

    /**
     * Whether there is a known reason why the member is not responding: it is terminating or starting, or it has only
     * just stopped responding while a broken member causes repeated elections.
     */
    static boolean isSilenceExplained(Situation situation, Member member) {
        UnavailableMember silentMember = new UnavailableMember(situation, member);
        return silentMember.isTerminating()
                || silentMember.isStarting()
                || (member.server().isUnknown()
                        && !silentMember.isPersistentlyUnreadable()
                        && situation.expectedMembers().stream().anyMatch(other -> needsRepair(situation, other)));
    }

    /** Whether the member's log shows a cause that only a user can fix. */
    static boolean needsRepair(Situation situation, Member member) {
        return new UnavailableMember(situation, member).repairGate().isPresent();
    }

    private Optional<Closed> waitOrStall() {
        Optional<Gate> repair = repairGate()
                .filter(gate -> !GATES_FIXABLE_BY_PUSH.contains(gate) || !isOutdated() || progressDeadline.hasPassed());
        if (repair.isPresent()) {
            Diagnosis memberDiagnosis = diagnosis().orElseThrow();
            return Closed.stalledAs(
                    repair.get(),
                    "member " + member.id() + " cannot serve (" + memberDiagnosis.signature() + ")"
                            + describeBlockedReplacement() + ". " + explain(memberDiagnosis));
        }
        String reason = "member " + member.id() + " " + describeState() + describeBlockedReplacement()
                + describeRejectedCreation();
        if (ranOutOfMemory() && !isOutdated()) {
            return Closed.stalledAs(
                    Gate.MEMBER_OUT_OF_MEMORY, reason + ". " + ResourceShortage.describeMemory(situation, member));
        }
        Optional<Instant> rebuildTime = lostVolumes().flatMap(LostVolumes::scheduledRebuildTime);
        if (rebuildTime.isPresent()) {
            return Closed.until(rebuildTime.get(), reason + "; it will get new volumes at " + rebuildTime.get());
        }
        Optional<Instant> since = unavailableSince();
        if (since.isEmpty()) {
            return Closed.because(reason);
        }
        Instant deadline = since.get().plus(progressDeadline.duration());
        if (situation.now().isBefore(deadline)) {
            return Closed.until(deadline, reason);
        }
        return progressDeadline.isProgressing() ? waitForDataTransfer(reason) : stallAfterDeadline(reason);
    }

    private Optional<LostVolumes> lostVolumes() {
        return LostVolumes.of(situation, member).filter(volumes -> situation.isDesiredMember(member.id()));
    }

    private String describeBlockedReplacement() {
        return ReplacementGates.explain(situation, member)
                .map(blockReason -> "; it is outdated but cannot be replaced because " + blockReason)
                .orElse("");
    }

    private String describeRejectedCreation() {
        return MissingPods.findRejection(situation, member)
                .map(rejection -> "; ensembled cannot " + rejection)
                .orElse("");
    }

    private Optional<Diagnosis> diagnosis() {
        return member.instance()
                .filter(instance -> !member.isServing())
                .filter(instance -> instance.phase() == Phase.RUNNING || instance.phase() == Phase.CRASHED)
                .flatMap(Instance::diagnosis);
    }

    private String explain(Diagnosis memberDiagnosis) {
        boolean mayBeCausedBySpec =
                memberDiagnosis.cause() == Cause.RECORD_TOO_LARGE || memberDiagnosis.cause() == Cause.DISK_INACCESSIBLE;
        return memberDiagnosis.cause().explanation() + ": " + memberDiagnosis.remedy()
                + (mayBeCausedBySpec && situation.revertMayHelp(member)
                        ? ". If the last push caused this, push a revert"
                        : "");
    }

    /**
     * Returns the gate for a problem that needs manual repair. Such a problem stalls the ensemble without waiting for
     * the deadline.
     */
    private Optional<Gate> repairGate() {
        return diagnosis().flatMap(memberDiagnosis -> switch (memberDiagnosis.cause()) {
            case RECORD_TOO_LARGE -> Optional.of(Gate.MEMBER_MAX_BUFFER);
            case WRONG_OWNER -> Optional.of(Gate.MEMBER_VOLUME_OWNER);
            case LOG_OF_ZEROS -> Optional.of(Gate.MEMBER_LOG_ZEROS).filter(gate -> !DataLoss.hasDataQuorum(situation));
            // Stall only if the others form a quorum. Otherwise this member's data may be needed, and the next leader
            // may have a high enough epoch.
            case EPOCH_AHEAD -> Optional.of(Gate.MEMBER_EPOCH).filter(gate -> situation.hasQuorumWithout(member.id()));
            // Memory exhaustion is detected by ranOutOfMemory() instead, and ZooKeeper frees disk space when it starts.
            case HEAP_FULL, DISK_FULL, DISK_INACCESSIBLE -> Optional.empty();
        });
    }

    private boolean isStarting() {
        return !member.isServing()
                && member.instance()
                        .filter(instance -> instance.starting() && instance.phase() == Phase.RUNNING)
                        .filter(instance -> instance.diagnosis().isEmpty() && !instance.ranOutOfMemory())
                        .isPresent()
                && !member.hasLostData()
                && !progressDeadline.hasPassed()
                && progressDeadline
                        .since()
                        .filter(since -> situation.now().isBefore(since.plus(NORMAL_START_TIME)))
                        .isPresent();
    }

    private Optional<Closed> waitForDataTransfer(String reason) {
        return Closed.until(
                situation.now().plus(RECHECK_INTERVAL),
                reason + "; it is still transferring data ("
                        + ProgressDeadline.formatMebibytes(
                                progressDeadline.transferredBytes().orElseThrow()) + " so far)");
    }

    private Optional<Closed> stallAfterDeadline(String reason) {
        return Closed.stalledAs(
                stalledGate(),
                reason + ". Not back within the progress deadline ("
                        + progressDeadline.duration().toSeconds() + "s). "
                        + progressDeadline
                                .describeRepeatedSync()
                                .or(progressDeadline::suggestHigherInitLimit)
                                .map(cause -> cause + ". ")
                                .orElse("")
                        + hint() + advice()
                        + "; no other member will be restarted");
    }

    private String describeState() {
        if (isStarting()) {
            boolean isFirstStart =
                    !situation.isBootstrapped() || !situation.members().contains(member.id());
            return (isFirstStart ? "is starting: " : "is restarting: ")
                    + (member.isResponding() ? member.server().detail() : "its server is not responding yet");
        }
        if (isTerminating()) {
            return "is terminating";
        }
        if (member.isUnknown()
                && member.server().isUnknown()
                && !isPersistentlyUnreadable()
                && isOtherMemberRestarting()) {
            return "cannot be read at the moment, while another member is restarting";
        }
        if (member.isUnknown()) {
            return "cannot be read: "
                    + (member.server().isUnknown()
                            ? member.server().detail()
                                    + (keepsClosingConnections() ? ResourceShortage.describeConnections(situation) : "")
                            : member.instance().map(UnavailableMember::describe).orElse(""));
        }
        if (member.instance().isEmpty()) {
            return "has no instance"
                    + (member.server().isDown() ? ": " + member.server().detail() : "");
        }
        Instance instance = member.instance().get();
        if (member.hasLostData()) {
            return DataLoss.describeDisk(member)
                    + DataLoss.findRemovalBlocker(situation, member)
                            .map(reason -> ", and stays in the membership because " + reason)
                            .orElse("");
        }
        return switch (instance.phase()) {
            case PENDING ->
                "has not started: "
                        + lostVolumes().flatMap(LostVolumes::describe).orElseGet(() -> describe(instance));
            case CRASHED -> "is not running: " + describe(instance);
            case RUNNING, TERMINATING, UNKNOWN ->
                member.isServing()
                        ? "is serving but not ready"
                        : "is running but " + detail()
                                + (instance.ranOutOfMemory()
                                        ? "; it previously ran out of memory: " + describe(instance)
                                        : "");
        };
    }

    private boolean isTerminating() {
        return member.instance()
                .filter(instance -> instance.phase() == Phase.TERMINATING)
                .isPresent();
    }

    /**
     * Whether a different member is restarting. If that member was the leader, the others change roles while they are
     * being read.
     */
    private boolean isOtherMemberRestarting() {
        return situation.expectedMembers().stream()
                .filter(other -> other.id() != member.id())
                .map(other -> new UnavailableMember(situation, other))
                .anyMatch(other -> other.isTerminating() || other.isStarting());
    }

    private boolean keepsClosingConnections() {
        return member.server().rejectedProbe() && diagnosis().isEmpty() && isPersistentlyUnreadable();
    }

    private boolean isPersistentlyUnreadable() {
        return unreadableSince()
                .filter(since -> !situation.now().isBefore(since.plus(ELECTION_GRACE_PERIOD)))
                .isPresent();
    }

    private String detail() {
        return member.server().statusRole() + ": " + member.server().detail()
                + Evidence.contradiction(situation, member)
                        .map(contradiction -> ". Other servers contradict that: " + contradiction)
                        .orElse("");
    }

    static String describe(Instance instance) {
        return instance.message().isBlank() ? instance.reason() : instance.reason() + " (" + instance.message() + ")";
    }

    /** Whether the process ran out of memory, and has not served since. A restart alone would not fix that. */
    private boolean ranOutOfMemory() {
        return !member.isServing()
                && !member.isUnknown()
                && member.instance().filter(Instance::ranOutOfMemory).isPresent();
    }

    private boolean isOutdated() {
        return situation.plan().restarts().stream()
                .anyMatch(outdated ->
                        outdated.member().id() == member.id() && Release.wouldReplacementHelp(situation, outdated));
    }

    /** Returns the gate that identifies the problem for the user to fix. */
    private Gate stalledGate() {
        if (member.instance().isEmpty()) {
            return Gate.MEMBER_MISSING;
        }
        Instance instance = member.instance().get();
        if (member.isUnknown() || instance.phase() == Phase.TERMINATING) {
            return Gate.UNKNOWN_MEMBER;
        }
        if (member.hasLostData()) {
            return Gate.MEMBER_DATA;
        }
        if (ranOutOfMemory()) {
            return Gate.MEMBER_OUT_OF_MEMORY;
        }
        return switch (instance.phase()) {
            case PENDING -> gateForPendingPod(instance.problem());
            case CRASHED -> instance.problem() == Problem.DATA_VOLUME ? Gate.MEMBER_VOLUME : Gate.MEMBER_CRASHING;
            default ->
                member.isServing()
                        ? Gate.MEMBER_NOT_READY
                        : member.server().isNotServing() ? Gate.MEMBER_NOT_SERVING : Gate.MEMBER_NOT_LISTENING;
        };
    }

    private static Gate gateForPendingPod(Problem problem) {
        return switch (problem) {
            case UNSCHEDULABLE -> Gate.MEMBER_UNSCHEDULABLE;
            case IMAGE -> Gate.MEMBER_IMAGE;
            case VOLUME, DATA_VOLUME -> Gate.MEMBER_VOLUME;
            case NONE, BACK_OFF, HEAP_FULL, MEMORY_LIMIT, UNRESPONSIVE -> Gate.MEMBER_NOT_STARTING;
        };
    }

    /**
     * Returns when the member became unavailable. The time comes from the status in two cases: the pod is missing (for
     * example because of a quota), or the pod is ready and only ensembled cannot reach it.
     */
    private Optional<Instant> unavailableSince() {
        if (member.instance().isPresent()) {
            return progressDeadline.since().or(this::unreadableSince);
        }
        return situation.isBootstrapped() ? situation.observed().status().missingSince(member.id()) : Optional.empty();
    }

    private Optional<Instant> unreadableSince() {
        return situation.observed().status().members().stream()
                .filter(status -> status.id() == member.id() && status.since() != null)
                .filter(status -> member.server().isUnknown()
                        && member.server().statusRole().equals(status.role()))
                .map(status -> Instant.parse(status.since()))
                .findFirst();
    }

    /**
     * Returns a hint if the fault may lie elsewhere: the leader may be stuck and not accepting followers, or the member
     * may actually be serving.
     */
    private String hint() {
        return NonCommittingLeader.findSuspect(situation)
                .filter(leader -> member.server().isNotServing())
                .map(leader -> "Member " + leader.id()
                        + " has been the leader since a reconfiguration, and no write has succeeded since then:"
                        + " if it is not responding to writes (ZOOKEEPER-4708), delete its pod. ")
                .or(() -> Evidence.contradiction(situation, member)
                        .map(contradiction ->
                                "It will not be replaced while other members contradict its own report. If you know"
                                        + " that it is not serving, restart it by hand. "))
                .orElse("");
    }

    private Optional<String> adviceForNode() {
        return member.instance()
                .filter(instance -> instance.phase() == Phase.UNKNOWN)
                .flatMap(Instance::location)
                .map(UnavailableMember::adviceForDeadNode)
                .or(() -> lostVolumes().filter(volumes -> !isOutdated()).flatMap(LostVolumes::advice));
    }

    private static String adviceForDeadNode(String node) {
        return "Node " + node
                + " may be down or unreachable: check and repair it. If it is dead, first"
                + " confirm that the machine is off; then release its pods"
                + " and volumes: kubectl taint node " + node
                + " node.kubernetes.io/out-of-service=nodeshutdown:NoExecute. If it never comes back, also run: kubectl"
                + " delete node " + node + LostVolumes.DOCS + ". A push will not help";
    }

    /** Returns advice about another member's lost node, which may be why this server cannot find a leader. */
    private Optional<String> adviceForOtherNode() {
        return situation.expectedMembers().stream()
                .filter(other -> member.server().isNotServing()
                        && situation.servingReports().isEmpty())
                .map(other -> new UnavailableMember(situation, other))
                .flatMap(other -> other
                        .adviceForNode()
                        .map(advice -> "Member " + other.member.id() + " " + other.describeState() + ". " + advice)
                        .stream())
                .findFirst();
    }

    private String advice() {
        Optional<String> pause = situation.pauseReason();
        boolean isBlockedByPause = pause.isPresent()
                && situation.plan().restarts().stream()
                        .anyMatch(outdated -> !outdated.member().isHealthy());
        if (pause.isPresent() && member.hasLostData() && situation.isBootstrapped()) {
            return "The member will not be replaced while " + pause.get() + ": resume the rollout";
        }
        Optional<String> nodeAdvice = adviceForNode().or(this::adviceForOtherNode);
        if (nodeAdvice.isPresent()) {
            return nodeAdvice.get();
        }
        if (isBlockedByPause) {
            return "Outdated members will not be replaced while " + pause.get()
                    + ": resume the rollout, or fix the cause";
        }
        if (isTerminating()) {
            return member.instance().flatMap(Instance::location).isPresent()
                    ? "Its pod is still within its termination grace period, after which"
                            + " Kubernetes will kill it: wait until then. A push will not help"
                    : "Its process is not exiting: kill it manually. A push will not help";
        }
        if (member.isUnknown()) {
            return "Fix the cause; the rollout will continue when the member can be read. A push will not help: a"
                    + " member that may be serving is not replaced";
        }
        Optional<Diagnosis> diskDiagnosis = diagnosis()
                .filter(memberDiagnosis -> memberDiagnosis.cause() == Cause.DISK_FULL
                        || memberDiagnosis.cause() == Cause.DISK_INACCESSIBLE);
        if (diskDiagnosis.isPresent()) {
            return explain(diskDiagnosis.get());
        }
        if (situation.revertMayHelp(member)) {
            return "Push a fix or a revert, or resolve the underlying problem";
        }
        return situation.isBootstrapped()
                ? adviceWithoutRevert()
                : "The ensemble is being bootstrapped (voters: "
                        + Bootstrap.bootstrapMembership(
                                        situation.desired(),
                                        situation.observed().status())
                                .voters()
                                .size()
                        + "); a change to the number of voters will take effect afterwards. Push a fix, or resolve the underlying problem";
    }

    private String adviceWithoutRevert() {
        return member.instance()
                        .filter(instance -> situation.isTested(instance.revision()))
                        .isPresent()
                ? "Its revision has worked before: resolve the underlying problem, or push a fix"
                : "Resolve the underlying problem, or push a fix";
    }
}
