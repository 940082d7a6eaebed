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
 * The gates that decide whether an outdated or hung member may be replaced while the ensemble is unhealthy. Such a
 * replacement must cost no availability (docs/invariants.md, rules 4 and 7).
 *
 * <p>{@linkplain Evidence Evidence} that the instance does not serve is always required.
 *
 * <p>An instance that never started cannot contribute to a quorum. An instance that crashed or looks for a leader may
 * soon be back on a working revision, and the next quorum may need it. So it is replaced only if it is the only
 * unavailable member, or after its progress deadline. It is never replaced while a member is down on a desired revision
 * that may be bad, because that revision would spread to servers that only need time (rule 6).
 */
final class ReplacementGates {
    /** The gates whose reason is added to the report of an unavailable member. */
    private static final Set<Gate> EXPLAINED =
            EnumSet.of(Gate.REPLACEMENT_BLIND, Gate.REPLACEMENT_QUORUM, Gate.REPLACEMENT_SANITY_TEST);

    private final Member member;
    private final Instance instance;

    private ReplacementGates(Member member) {
        this.member = member;
        this.instance = member.instance().orElseThrow();
    }

    /**
     * Returns why an outdated member that does not serve is not replaced; empty if the member's own report explains it.
     */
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
     * While the rollout is paused, a server that crashes for a moment must not come back at the desired revision through
     * a replacement.
     */
    private Optional<Closed> notPaused(Situation situation) {
        return neverStarted() ? Optional.empty() : situation.pause().flatMap(Closed::because);
    }

    /**
     * Rule 1. A server that is known not to run need not be readable. The rule is waived for an instance that never
     * started or has missed its deadline. Such an instance cannot help a quorum of unreadable members either, for
     * example those on a lost node.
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
     * Rule 6. If the first server on a new revision hangs, it is kept as evidence against that revision; after a
     * restart, the rollout would try the revision again. Any other hung server that returns on its own revision spreads
     * nothing.
     */
    private Optional<Closed> nextRevisionIsTrusted(Situation situation) {
        if (!Evidence.hangs(member)) {
            return targetRevisionIsTrusted(situation);
        }
        if (Release.isFailingCanary(situation, member)) {
            return Closed.because("it runs a new revision on which no member works, and which may be the cause;"
                    + " a revert or a fix replaces it");
        }
        return instance.revision().equals(targetRevision(situation))
                ? Optional.empty()
                : targetRevisionIsTrusted(situation);
    }

    /**
     * Rule 6: a revision that may be bad must not spread.
     *
     * <ul>
     * <li>If the whole ensemble has passed the sanity test on it before, as after a revert, its pods only have to be
     *     able to start.
     * <li>While a quorum serves, the members on it must serve too. An untested revision gets no second member before
     *     this member's deadline, because the test does not run while this member is down.
     * <li>Without a quorum, the members on it must at least run. If they could form a quorum by themselves and do not,
     *     more of them would not help.
     * </ul>
     */
    private Optional<Closed> targetRevisionIsTrusted(Situation situation) {
        if (neverStarted()) {
            return Optional.empty();
        }
        List<Member> others = atTargetRevision(situation);
        if (targetRevision(situation).equals(lastTested(situation))) {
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

    /**
     * The test may have failed through an earlier instance of the other member, so that failure means nothing after a
     * revert.
     */
    private boolean isUntested(Situation situation, Member other) {
        boolean mayFail = SanityFailures.failsThrough(situation, other)
                || (lastTested(situation) != null && instance.phase() == Phase.RUNNING && !instance.wouldFailAgain());
        return SanityFailures.keptFailing(situation, other, instance) || (mayFail && !situation.isPastDeadline(member));
    }

    /**
     * Returns the other members that run the desired revision or will: a missing or terminating pod is recreated on it.
     */
    private List<Member> atTargetRevision(Situation situation) {
        String wanted = targetRevision(situation);
        return situation.counted().stream()
                .filter(other -> other.id() != member.id())
                // A member without data does not start at any revision.
                .filter(other -> !other.lostItsData())
                .filter(other -> other.instance()
                        .map(i -> i.revision().equals(wanted) || i.phase() == Phase.TERMINATING)
                        .orElse(true))
                .toList();
    }

    private static String targetRevision(Situation situation) {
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

    /** A crash-looping process runs between its crashes, but nothing listens on its port. */
    private static boolean notRunning(Member other) {
        return other.server().isDown()
                || other.instance().map(Instance::knownNotRunning).orElse(true);
    }
}
