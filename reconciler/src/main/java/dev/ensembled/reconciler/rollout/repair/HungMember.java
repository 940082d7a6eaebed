package dev.ensembled.reconciler.rollout.repair;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.plan.RestartReason;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.decision.MemberStep;
import dev.ensembled.reconciler.rollout.gate.GateCheck;
import dev.ensembled.reconciler.rollout.gate.GateCheck.Closed;
import dev.ensembled.reconciler.rollout.situation.ProgressDeadline;
import dev.ensembled.reconciler.rollout.situation.Situation;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A member whose server answers neither ensembled nor its probe, on a node that is alive. Nothing else kills such a process, because pods have no
 * liveness probe. It is restarted through the {@linkplain ReplacementGates replacement gates}, whether or not it is outdated.
 *
 * <p>A restart that does not help is not repeated: the next process is {@linkplain Evidence#hangs not hung} until it has been ready.
 */
public final class HungMember {
    /** Far longer than a pod takes to terminate. */
    private static final Duration TERMINATION = Duration.ofSeconds(60);

    private final Situation situation;
    private final Member member;
    private final Instance instance;
    private final ProgressDeadline deadline;

    private HungMember(Situation situation, Member member) {
        this.situation = situation;
        this.member = member;
        this.instance = member.instance().orElseThrow();
        this.deadline = ProgressDeadline.of(situation, member);
    }

    /** Returns the restart of a hung member; empty if there is none, or a gate holds it. */
    static Optional<Decision> restart(Situation situation) {
        return situation.counted().stream()
                .filter(Evidence::hangs)
                .map(member -> new HungMember(situation, member))
                .filter(hung -> hung.closedGate(situation).isEmpty())
                .findFirst()
                .map(HungMember::replace);
    }

    /** Returns the gate at which the ensemble waits for an unresponsive member; empty for any other member, and for one that may still start in time. */
    static Optional<Closed> describe(Situation situation, Member member) {
        if (isTerminating(situation, member)) {
            return new HungMember(situation, member).terminating();
        }
        if (!Evidence.isUnresponsive(member)) {
            return Optional.empty();
        }
        HungMember hung = new HungMember(situation, member);
        return Evidence.hangs(member) ? Optional.of(hung.hanging()) : hung.starting();
    }

    /**
     * Whether the status shows the member as hung, which lasts from when the leader drops it until its process exits.
     */
    public static boolean isConfirmed(Situation situation, Member member) {
        return isTerminating(situation, member)
                || (Evidence.hangs(member)
                        && Evidence.contradiction(situation, member).isEmpty());
    }

    private static boolean isTerminating(Situation situation, Member member) {
        return !member.answers()
                && member.instance()
                        .filter(instance -> instance.phase() == Instance.Phase.TERMINATING)
                        .isPresent()
                && situation.observed().status().members().stream()
                        .anyMatch(status -> status.id() == member.id() && MemberStatus.HUNG.equals(status.role()));
    }

    /**
     * The progress deadline has already passed when the restart begins, but the termination must not stall the
     * ensemble.
     */
    private Optional<Closed> terminating() {
        Instant end = restartAt().plus(TERMINATION);
        return situation.now().isBefore(end)
                ? Closed.until(end, "member " + member.id() + " was hung, and is terminating")
                : Optional.empty();
    }

    private Decision replace() {
        return new Decision.Act(
                new MemberStep.Replace(member.id(), instance, List.of(RestartReason.HUNG)),
                "member " + member.id() + " is hung, and the other members are a quorum without it");
    }

    private Optional<Decision> closedGate(Situation judged) {
        return judged.observed().target().isEmpty()
                ? Optional.of(
                        new Decision.Wait(Gate.REVISION, "the revision of its next pod is unknown", Optional.empty()))
                : GateCheck.firstClosed(ReplacementGates.of(member), judged);
    }

    /** ZooKeeper opens its client port before it loads its data, and answers only after that. */
    private Optional<Closed> starting() {
        return deadline.hasPassed()
                ? Closed.stalledAs(
                        Gate.UNKNOWN_MEMBER,
                        "member " + member.id() + " has not been ready since its server started, and does not answer."
                                + " It may still be loading its data, so ensembled does not restart it. Check its log,"
                                + " heap and disk. To restart it anyway: " + instance.message())
                : Optional.empty();
    }

    private Closed hanging() {
        String symptoms = "its node is alive, but its server does not answer and fails its readiness probe";
        if (!situation.hasQuorumWithout(member.id())) {
            return held(
                    Gate.MEMBER_HUNG,
                    "appears to be hung: " + symptoms + ". ensembled does not restart it, because no quorum"
                            + " of other members confirms that it does not serve. A restart keeps its data; if its"
                            + " clients get no answer either, run: ");
        }
        Optional<String> contradiction = Evidence.contradiction(situation, member);
        if (contradiction.isPresent()) {
            return held(
                    Gate.UNKNOWN_MEMBER,
                    "may be overloaded or syncing: " + symptoms + ". ensembled does not restart it, because "
                            + contradiction.get() + ". Check its log, heap and CPU. To restart it anyway: ");
        }
        String hung = "is hung: " + symptoms + ", and the leader has dropped it. ";
        Situation whenDue = Situation.of(situation.desired(), situation.observed(), situation.plan(), restartAt());
        return closedGate(whenDue.ignoring(Set.of(Gate.REPLACEMENT_EVIDENCE)))
                .map(gate -> held(
                        Gate.MEMBER_HUNG,
                        hung + "ensembled does not restart it, because " + gate.reason() + ". To restart it now: "))
                .orElseGet(() -> scheduled(hung));
    }

    private Closed scheduled(String hung) {
        Instant due = restartAt();
        String advice = "ensembled restarts it at " + due.truncatedTo(ChronoUnit.SECONDS)
                + ". If it keeps hanging, check its heap, disk and CPU. To restart it now: ";
        return new Closed(reason(hung + advice), Optional.of(due), false, Optional.of(Gate.MEMBER_HUNG));
    }

    /**
     * Waits until the progress deadline, because the server may recover or the obstacle may clear. Stalls after that.
     */
    private Closed held(Gate gate, String state) {
        boolean stalls = deadline.hasPassed();
        return new Closed(reason(state), Optional.of(deadlineEnd()).filter(end -> !stalls), stalls, Optional.of(gate));
    }

    private Instant restartAt() {
        Instant agreed = Evidence.agreedAt(situation, member);
        return agreed.isAfter(deadlineEnd()) ? agreed : deadlineEnd();
    }

    private Instant deadlineEnd() {
        return deadline.since().orElse(situation.now()).plus(deadline.duration());
    }

    /** The command comes last, so that it can be copied. */
    private String reason(String state) {
        return "member " + member.id() + " " + state + instance.message();
    }
}
