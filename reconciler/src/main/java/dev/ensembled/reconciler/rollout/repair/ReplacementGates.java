package dev.ensembled.reconciler.rollout.repair;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Instance.Phase;
import dev.ensembled.reconciler.observed.Instance.Problem;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Volume.Origin;
import dev.ensembled.reconciler.rollout.change.Release;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.gate.GateCheck;
import dev.ensembled.reconciler.rollout.gate.GateCheck.Closed;
import dev.ensembled.reconciler.rollout.situation.Quorum;
import dev.ensembled.reconciler.rollout.situation.SanityFailures;
import dev.ensembled.reconciler.rollout.situation.Situation;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The gates that decide whether an outdated or hung member may be replaced before all members are healthy, since this costs
 * nothing (docs/invariants.md, rules 4 and 7).
 *
 * <p>{@linkplain Evidence Evidence} that no server serves in its instance is always required.
 *
 * <p>An instance whose process was never started cannot contribute to a quorum. An instance that crashed or whose
 * server looks for a leader can: it may soon be back, at a revision that works, and the next quorum may need it. So it
 * is replaced only while it is the only unavailable member, or after its progress deadline; and never while a member is
 * down at a wanted revision that may be bad, which would spread to servers that only need some time (rule 6).
 */
final class ReplacementGates {
    /** Gates whose reason the report of an unavailable member does not contain otherwise. */
    private static final Set<Gate> EXPLAINED =
            EnumSet.of(Gate.REPLACEMENT_BLIND, Gate.REPLACEMENT_QUORUM, Gate.REPLACEMENT_SANITY_TEST);

    private final Member member;
    private final Instance instance;

    private ReplacementGates(Member member) {
        this.member = member;
        this.instance = member.instance().orElseThrow();
    }

    /** Returns why an outdated member is not replaced although it does not serve; empty if its own report says it. */
    static Optional<String> explain(Situation situation, Member member) {
        return situation.plan().restarts().stream()
                .filter(outdated -> outdated.member().id() == member.id() && Release.wouldHelp(situation, outdated))
                .findFirst()
                .flatMap(outdated -> GateCheck.firstClosed(of(member), situation))
                .filter(held -> held.closedGate().filter(EXPLAINED::contains).isPresent())
                .map(Decision::reason);
    }

    static List<GateCheck> of(Member member) {
        ReplacementGates gates = new ReplacementGates(member);
        List<GateCheck> all = new ArrayList<>(Evidence.gates(member));
        all.add(new GateCheck(Gate.REPLACEMENT_PAUSED, gates::notPaused));
        all.add(new GateCheck(Gate.REPLACEMENT_BLIND, gates::othersAreKnown));
        all.add(new GateCheck(Gate.REPLACEMENT_QUORUM, gates::othersAreQuorum));
        all.add(new GateCheck(Gate.REPLACEMENT_SANITY_TEST, gates::nextRevisionIsTrusted));
        return List.copyOf(all);
    }

    /**
     * While the rollout is paused, a server that crashes for a moment must not come back at the wanted revision through
     * a replacement.
     */
    private Optional<Closed> notPaused(Situation situation) {
        return neverStarted() ? Optional.empty() : situation.pause().flatMap(Closed::because);
    }

    /**
     * Rule 1. The server of an instance that is known not to run need not be read. An instance that was never started,
     * or has not served until its deadline, is of no use to a quorum with unreadable members either, as on a node that
     * is gone.
     */
    private Optional<Closed> othersAreKnown(Situation situation) {
        if (neverStarted() || situation.isPastDeadline(member)) {
            return Optional.empty();
        }
        return situation.counted().stream()
                .filter(other -> other.id() != member.id() && other.isUnknown())
                .findFirst()
                .flatMap(other -> Closed.because("member " + other.id() + " cannot be read"));
    }

    private Optional<Closed> othersAreQuorum(Situation situation) {
        if (hasTheOnlyData(situation)) {
            return Closed.stalled("the PVC of member " + member.id()
                    + " was deleted, so that its data is deleted when its pod ends, and the other members are not a quorum. Set the"
                    + " reclaim policy of its volume to Retain and back up the data before you delete the pod");
        }
        boolean alone = situation.counted().size() == 1;
        boolean spare = situation.hasQuorumWithout(member.id()) && othersAreHealthy(situation);
        return neverStarted() || alone || spare || situation.isPastDeadline(member) || instance.wouldFailAgain()
                ? Optional.empty()
                : Closed.because("member " + member.id() + " may be needed for a quorum");
    }

    private boolean hasTheOnlyData(Situation situation) {
        return situation.isBootstrapped()
                && !member.lostItsData()
                && !situation.hasQuorumWithout(member.id())
                && situation.observed().volumes().stream()
                        .anyMatch(volume -> volume.member() == member.id() && volume.origin() == Origin.DELETED);
    }

    /** If two members are unavailable, either may soon be back, and it is not known which. */
    private boolean othersAreHealthy(Situation situation) {
        return situation.counted().stream()
                .filter(other -> other.id() != member.id())
                .filter(other ->
                        other.instance().filter(i -> i.phase() == Phase.PENDING).isEmpty())
                .allMatch(Member::isHealthy);
    }

    /**
     * Rule 6. A server that hangs as the first on a new revision stays, as the evidence against that revision: after a restart, the
     * rollout would try the revision again. Any other hung server that comes back on its own revision spreads nothing.
     */
    private Optional<Closed> nextRevisionIsTrusted(Situation situation) {
        if (!Evidence.hangs(member)) {
            return wantedRevisionIsTrusted(situation);
        }
        if (Release.isFailingCanary(situation, member)) {
            return Closed.because("it runs a new revision on which no member works, and which may be the cause;"
                    + " a revert or a fix replaces it");
        }
        return instance.revision().equals(wantedRevision(situation))
                ? Optional.empty()
                : wantedRevisionIsTrusted(situation);
    }

    /**
     * Rule 6. While a quorum serves, a member of the wanted revision has to serve too, and a revision that never passed
     * the sanity test gets no second member before the deadline of this one: the test does not run while this member is
     * down. Without a quorum, each member of the wanted revision has to run at least, and if the running ones could
     * form a quorum by themselves and do not, then more of them would not help. If the whole ensemble has passed the test at
     * that revision before, as after a revert, a member that is down there has another cause: it only has to be possible to
     * start one.
     */
    private Optional<Closed> wantedRevisionIsTrusted(Situation situation) {
        if (neverStarted()) {
            return Optional.empty();
        }
        List<Member> others = atWantedRevision(situation);
        if (wantedRevision(situation).equals(lastTested(situation))) {
            return others.stream()
                    .filter(ReplacementGates::cannotStart)
                    .findFirst()
                    .flatMap(ReplacementGates::notBack);
        }
        if (situation.hasQuorumWithout(member.id())) {
            return others.stream()
                    .filter(other -> !other.isHealthy())
                    .findFirst()
                    .flatMap(ReplacementGates::notBack)
                    .or(() -> others.stream()
                            .filter(other -> isUntested(situation, other))
                            .findFirst()
                            .flatMap(other -> Closed.because("the sanity test has not passed through member "
                                    + other.id() + ", which is of the desired revision")));
        }
        Set<Integer> running = others.stream()
                .filter(other -> !notRunning(other))
                .map(Member::id)
                .collect(Collectors.toSet());
        return Quorum.of(situation.members()).isFormedBy(running)
                ? Closed.because("a quorum runs at the desired revision, and does not serve")
                : others.stream()
                        .filter(ReplacementGates::notRunning)
                        .findFirst()
                        .flatMap(ReplacementGates::notBack);
    }

    /** The test may have failed through a former instance of the other member, so after a revert it says nothing. */
    private boolean isUntested(Situation situation, Member other) {
        boolean mayFail = SanityFailures.failsThrough(situation, other)
                || (lastTested(situation) != null && instance.phase() == Phase.RUNNING && !instance.wouldFailAgain());
        return SanityFailures.keptFailing(situation, other, instance) || (mayFail && !situation.isPastDeadline(member));
    }

    /**
     * Members that have come back at the wanted revision, or will: a pod that is missing or terminating comes back with
     * it.
     */
    private List<Member> atWantedRevision(Situation situation) {
        String wanted = wantedRevision(situation);
        return situation.counted().stream()
                .filter(other -> other.id() != member.id())
                // A member without data does not start at any revision.
                .filter(other -> !other.lostItsData())
                .filter(other -> other.instance()
                        .map(i -> i.revision().equals(wanted) || i.phase() == Phase.TERMINATING)
                        .orElse(true))
                .toList();
    }

    private static String wantedRevision(Situation situation) {
        return situation.observed().target().orElseThrow().id();
    }

    /** The last revision at which the whole ensemble passed the sanity test; null if there is none. */
    private static String lastTested(Situation situation) {
        return situation.observed().status().memory().sanityTestedRevision();
    }

    private static Optional<Closed> notBack(Member other) {
        return Closed.because("member " + other.id() + " is not back at the desired revision");
    }

    /**
     * Whether the member waits for something that every member at its revision needs, such as an image. A node or a volume is
     * needed by one member alone, and shows nothing about the revision.
     */
    private static boolean cannotStart(Member other) {
        return other.instance()
                .filter(pending -> pending.phase() == Phase.PENDING)
                .filter(pending -> !EnumSet.of(Problem.UNSCHEDULABLE, Problem.VOLUME, Problem.DATA_VOLUME)
                        .contains(pending.problem()))
                .isPresent();
    }

    private boolean neverStarted() {
        return instance.phase() == Phase.PENDING;
    }

    /** A process in a restart loop runs in between, and nothing listens. */
    private static boolean notRunning(Member other) {
        return other.server().isDown()
                || other.instance().map(Instance::knownNotRunning).orElse(true);
    }
}
