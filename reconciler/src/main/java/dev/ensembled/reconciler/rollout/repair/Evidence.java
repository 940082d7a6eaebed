package dev.ensembled.reconciler.rollout.repair;

import static java.util.stream.Collectors.joining;

import dev.ensembled.reconciler.observed.Cause;
import dev.ensembled.reconciler.observed.Instance.Phase;
import dev.ensembled.reconciler.observed.Instance.Problem;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.observed.Server.Role;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.gate.GateCheck;
import dev.ensembled.reconciler.rollout.gate.GateCheck.Closed;
import dev.ensembled.reconciler.rollout.situation.ProgressDeadline;
import dev.ensembled.reconciler.rollout.situation.Situation;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Proves that an instance is not serving, before it is deleted regardless of PDBs, windows and approvals. The server's
 * own report is not enough (docs/invariants.md, rule 3).
 *
 * <p>There are three independent sources:
 *
 * <ol>
 * <li>The platform: the container never started or has exited, and nothing responds at its address. This source is
 *     sufficient on its own.
 * <li>The server: it reports that it is not serving ({@link Server.NotServing}) or nothing is listening
 *     ({@link Server.Down}), and its readiness probe fails. The report and the probe come from the same server and can
 *     both be wrong, so they count as a single source, which is never sufficient on its own.
 * <li>The other servers: a different server leads a synced quorum, and does not count this server among its followers.
 * </ol>
 *
 * <p>Proof requires either the first source, or sustained agreement between the second and third. A single observation
 * is not enough, because the leader only reports how many followers it has. Another server that was just cut off still
 * claims to be a follower, so the numbers can add up even though the leader is actually counting this server.
 *
 * <p>If the other servers show no quorum, this server may belong to a quorum that the daemon cannot see. It may even be
 * a leader that misreports its state while its followers are serving. In that case, proof requires all other servers to
 * be readable and not serving for the full length of the progress deadline.
 *
 * <p>A server that {@linkplain #isHung hangs} reports nothing, so its silence stands in for the second source. Silence
 * is weaker evidence than a report, so it counts only after the progress deadline, only if the others form a quorum,
 * and only while the leader has no learner that might be this server.
 *
 * <p>The waiting period is skipped if the server's log shows that the leader's data exceeds its size limit. Such a
 * server cannot recover, and its sync retries make it unresponsive so often that the sources would never agree for long
 * enough.
 *
 * <p>The status records when the sources began to agree, and shows a member as unknown while its report is
 * contradicted. Without proof, an instance cannot be deleted, only evicted like a healthy member; see
 * {@link UnreadyMember}.
 */
public final class Evidence {
    /** Longer than a follower takes to notice that it was cut off, which is {@code syncLimit} ticks. */
    public static final Duration AGREEMENT_PERIOD = Duration.ofSeconds(15);

    /** The roles shown in the status when a member is hung or not serving, and no other server contradicts that. */
    private static final Set<String> NOT_SERVING_ROLES =
            Set.of(new Server.NotServing("").statusRole(), new Server.Down("").statusRole(), MemberStatus.HUNG);

    private final Member member;

    private Evidence(Member member) {
        this.member = member;
    }

    /** Returns the gates that are open once the instance is known not to be serving. */
    static List<GateCheck> gates(Member member) {
        Evidence evidence = new Evidence(member);
        return List.of(
                new GateCheck(Gate.REPLACEMENT_SERVES, evidence::checkServerReport),
                new GateCheck(Gate.REPLACEMENT_PROBE, evidence::checkReadinessProbe),
                new GateCheck(Gate.REPLACEMENT_EVIDENCE, evidence::checkOtherServers));
    }

    /** Whether the instance is known not to be serving. */
    static boolean isComplete(Situation situation, Member member) {
        return gates(member).stream()
                .allMatch(gate -> gate.check().apply(situation).isEmpty());
    }

    /** Returns any evidence that contradicts a member's report that it is not serving; empty if there is none. */
    public static Optional<String> contradiction(Situation situation, Member member) {
        Evidence evidence = new Evidence(member);
        return evidence.hasProcessExited()
                        || evidence.checkServerReport(situation).isPresent()
                ? Optional.empty()
                : evidence.findContradiction(situation);
    }

    /**
     * Whether the server is not responding to ensembled or to its readiness probe, even though its process is running
     * on a live node.
     */
    static boolean isUnresponsive(Member member) {
        return member.server().timedOut()
                && member.instance()
                        .filter(instance -> instance.phase() == Phase.RUNNING && !instance.ready())
                        .filter(instance -> instance.problem() == Problem.UNRESPONSIVE)
                        .isPresent();
    }

    /**
     * Whether the server became unresponsive after having been ready. A server that has never been ready may just be
     * loading its data, which has the same symptoms.
     */
    public static boolean isHung(Member member) {
        return isUnresponsive(member) && !member.instance().orElseThrow().starting();
    }

    /** Returns the end of the {@link #AGREEMENT_PERIOD} for a member dropped by the leader. */
    static Instant agreementPeriodEnd(Situation situation, Member member) {
        return new Evidence(member)
                .agreedSince(situation)
                .orElse(situation.now())
                .plus(AGREEMENT_PERIOD);
    }

    private Optional<Closed> checkServerReport(Situation situation) {
        return hasProcessExited() || isHung(member) || (isRunningOrExited() && reportsNotServing(member))
                ? Optional.empty()
                : Closed.because("member " + member.id() + " may be serving");
    }

    /**
     * Requires the readiness probe to fail too. A member that is still ready was serving a moment ago, and may only be
     * switching roles or leaders.
     */
    private Optional<Closed> checkReadinessProbe(Situation situation) {
        boolean isReady = member.instance().filter(instance -> instance.ready()).isPresent();
        return hasProcessExited() || !isReady
                ? Optional.empty()
                : Closed.because("member " + member.id() + " reports that it is not serving, but its pod is ready");
    }

    private Optional<Closed> checkOtherServers(Situation situation) {
        if (hasProcessExited()) {
            return Optional.empty();
        }
        Optional<String> contradiction = findContradiction(situation);
        if (contradiction.isPresent()) {
            return Closed.because(contradiction.get());
        }
        if (isHung(member) && !situation.isPastDeadline(member)) {
            return Closed.because("member " + member.id() + " may respond again before its progress deadline");
        }
        if (member.instance()
                .filter(instance -> instance.hasCause(Cause.RECORD_TOO_LARGE))
                .isPresent()) {
            return Optional.empty();
        }
        boolean hasAgreedLongEnough = situation.hasQuorumWithout(member.id())
                ? hasAgreedFor(situation, AGREEMENT_PERIOD)
                : situation.isPastDeadline(member)
                        && hasAgreedFor(
                                situation,
                                ProgressDeadline.of(situation, member).duration());
        return hasAgreedLongEnough
                ? Optional.empty()
                : Closed.because("member " + member.id() + " may be needed for a quorum");
    }

    private boolean hasAgreedFor(Situation situation, Duration time) {
        return agreedSince(situation)
                .filter(since -> !situation.now().isBefore(since.plus(time)))
                .isPresent();
    }

    private Optional<Instant> agreedSince(Situation situation) {
        return situation.observed().status().members().stream()
                .filter(status -> status.id() == member.id() && status.since() != null)
                .filter(status -> NOT_SERVING_ROLES.contains(status.role()) && !Boolean.TRUE.equals(status.ready()))
                .map(status -> Instant.parse(status.since()))
                .findFirst();
    }

    private Optional<String> findContradiction(Situation situation) {
        if (situation.hasQuorumWithout(member.id())) {
            return describeExtraFollower(situation)
                    .or(() -> isHung(member) ? describeOngoingSync(situation) : Optional.empty());
        }
        return isHung(member)
                ? Optional.of("no quorum is visible without member " + member.id())
                : describePossibleQuorum(situation);
    }

    /** A server that is receiving a large snapshot may be too busy to respond. */
    private Optional<String> describeOngoingSync(Situation situation) {
        Member leader = situation.observed().leader().orElseThrow();
        long learnerCount = otherMembers(situation)
                .filter(other -> other.isServing() && !other.isLeader())
                .count();
        return leader.server().serving().orElseThrow().learners() > learnerCount
                ? Optional.of("leader " + leader.id() + " is syncing a server, which may be member " + member.id())
                : Optional.empty();
    }

    /**
     * Reports a contradiction if the leader counts more synced servers than the other members account for. The leader's
     * count also includes some servers that are still syncing.
     */
    private Optional<String> describeExtraFollower(Situation situation) {
        Member leader = situation.observed().leader().orElseThrow();
        Server.Serving leaderReport = leader.server().serving().orElseThrow();
        long followers = otherMembers(situation)
                .filter(other -> leaderReport.membership().voters().contains(other.id())
                        && other.server().isServingAs(Role.FOLLOWER))
                .count();
        long observers = otherMembers(situation)
                .filter(other -> other.server().isServingAs(Role.OBSERVER))
                .count();
        boolean isCounted = leaderReport.membership().voters().contains(member.id())
                ? leaderReport.syncedFollowers() > followers
                : leaderReport.membership().observers().contains(member.id())
                        && leaderReport.syncedObservers() > observers;
        return isCounted
                ? Optional.of(
                        "leader " + leader.id() + " counts one more server in sync than the other members report, which"
                                + " may be member " + member.id())
                : Optional.empty();
    }

    private Optional<String> describePossibleQuorum(Situation situation) {
        List<Member> possiblyServingMembers = otherMembers(situation)
                .filter(other -> mayServe(situation, other))
                .toList();
        return possiblyServingMembers.isEmpty()
                ? Optional.empty()
                : Optional.of(possiblyServingMembers.stream()
                                .map(other -> "member " + other.id() + " "
                                        + (other.isServing()
                                                ? "reports the role "
                                                        + other.server().statusRole()
                                                : "cannot be read"))
                                .collect(joining(", "))
                        + ", and no quorum is visible without member " + member.id()
                        + ": it may belong to a quorum, or lead it");
    }

    private static boolean mayServe(Situation situation, Member other) {
        return other.isServing() || (situation.expectedMembers().contains(other) && other.isUnknown());
    }

    private Stream<Member> otherMembers(Situation situation) {
        return situation.observed().members().stream().filter(other -> other.id() != member.id());
    }

    /** Trusts the platform's report only if the server is not responding, because the report may be stale. */
    private boolean hasProcessExited() {
        return !member.isResponding()
                && member.instance()
                        .filter(instance -> instance.isKnownNotRunning())
                        .isPresent();
    }

    private boolean isRunningOrExited() {
        return member.instance()
                .filter(instance -> instance.phase() == Phase.RUNNING || instance.isKnownNotRunning())
                .isPresent();
    }

    private static boolean reportsNotServing(Member member) {
        return member.server().isNotServing() || member.server().isDown();
    }
}
