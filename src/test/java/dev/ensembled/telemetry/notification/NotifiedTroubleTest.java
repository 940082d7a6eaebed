package dev.ensembled.telemetry.notification;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ensembled.driver.ReconcileResult;
import dev.ensembled.reconciler.Scene;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.ReconcileCycle;
import dev.ensembled.reconciler.cycle.ReconcileCycle.Attempt;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.history.History;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Rejections;
import dev.ensembled.reconciler.report.StatusReport;
import dev.ensembled.reconciler.rollout.Rollout;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Condition;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.telemetry.progress.ProgressTracker;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a receiver gets when something is wrong, from the observations of cycles and the status that is reported for them. */
class NotifiedTroubleTest {
    private static final Duration CYCLE = Duration.ofSeconds(15);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Decision DONE = new Decision.Done();
    private static final Decision DOWN = waitsAt(Gate.MEMBER_DOWN);
    private static final Decision APPROVAL = waitsAt(Gate.APPROVAL);
    private static final Decision CRASHING = new Decision.Stalled(Gate.MEMBER_CRASHING, "member 2 is not running");

    private final List<Notification> sent = new ArrayList<>();
    private ProgressTracker tracker;
    private EnsembleStatus status = healthy().observed().status();
    private Optional<ReconcileResult> latest = Optional.empty();
    private Instant now = Scene.NOW;
    private long generation = 1;
    private boolean diskIsSlow;

    @BeforeEach
    void startSettled() {
        restartDaemon();
        see(healthy(), DONE, CYCLE);
    }

    @Test
    void memberThatIsDownIsReportedWhicheverGateIsClosed() {
        generation++;
        see(healthy(), APPROVAL, MINUTE);
        see(crashed(), APPROVAL, MINUTE);
        see(healthy(), APPROVAL, CYCLE);

        assertThat(texts())
                .containsExactly(
                        "waits: approval",
                        "degraded: member 2 is not healthy (crashed, not ready)",
                        "healthy again after 60 s");
    }

    @Test
    void rejectedChangeAndMemberThatIsDownAreEachReportedOnce() {
        Decision refused = new Decision.Refused("no downgrade");
        see(rejected(healthy()), refused, MINUTE);
        see(rejected(crashed()), DOWN, MINUTE);
        see(rejected(crashed()), CRASHING, MINUTE);
        see(rejected(healthy()), refused, MINUTE);
        restartDaemon();
        generation++;
        see(healthy(), DONE, CYCLE);

        assertThat(texts())
                .containsExactly(
                        "change rejected: no downgrade",
                        "degraded: member 2 is not healthy (crashed, not ready)",
                        "stalled: member 2 is not running",
                        "healthy again after 120 s",
                        "no longer stalled (member-crashing)",
                        "change no longer rejected after 240 s");
    }

    @Test
    void decisionIsAskedForOnceAlthoughOtherGatesCloseInBetween() {
        for (int round = 0; round < 3; round++) {
            see(healthy(), APPROVAL, MINUTE);
            see(crashed(), DOWN, CYCLE);
        }

        assertThat(types()).containsExactly("rollout.waiting");
    }

    @Test
    void memberThatARolloutRestartsIsDownOnlyAfterItsProgressDeadline() {
        Scene outdated = healthy().wanting("new");
        Decision restart = Rollout.next(outdated.desired(), outdated.observed(), Scene.NOW);
        int member = restart.act().orElseThrow().step().affectedMember().orElseThrow();
        Scene starting = healthy().member(member).uid("next").starting().scene();
        see(outdated, restart, CYCLE);

        see(starting, DOWN, Scene.PROGRESS_DEADLINE);
        assertThat(types()).isEmpty();
        see(starting, DOWN, MINUTE);
        assertThat(types()).containsExactly("ensemble.degraded");
    }

    @Test
    void membersThatABlockedScaleUpHasNotCreatedAreNotDown() {
        Scene blocked = healthy().specAsksFor(5, 0);
        blocked.place(4).withoutInstance();
        blocked.place(5).withoutInstance();

        see(blocked, APPROVAL, Duration.ofHours(1));

        assertThat(types()).containsExactly("rollout.waiting");
    }

    @Test
    void lossOfTheQuorumIsReportedAlthoughTheEnsembleIsDegradedAlready() {
        see(crashed(), DOWN, MINUTE);
        see(healthy().ledByNobody().member(2).crashed().scene(), DOWN, MINUTE);

        assertThat(texts()).hasSize(2).last().asString().startsWith("degraded: 0 of 3 members are serving; no leader");
    }

    @Test
    void leaderThatCannotBeReadIsNoLossOfTheLeader() {
        see(healthy().member(1).unknown().scene(), waitsAt(Gate.UNKNOWN_MEMBER), MINUTE);

        assertThat(texts()).containsExactly("degraded: member 1 is not healthy (unknown)");
    }

    @Test
    void serverThatCrashesAtEachStartIsReportedOnce() {
        for (int restart = 0; restart < 10; restart++) {
            see(crashed(), CRASHING, MINUTE);
            see(healthy().member(2).starting().scene(), DOWN, CYCLE);
        }
        assertThat(types()).containsExactly("rollout.stalled", "ensemble.degraded");

        see(healthy(), DONE, CYCLE);
        assertThat(types()).endsWith("ensemble.healthy", "rollout.resumed").hasSize(4);
    }

    @Test
    void serverThatServesBetweenItsCrashesGetsItsAllClearWhenItHasStayedUp() {
        crashAndServe(10);
        assertThat(types())
                .containsExactly(
                        "rollout.stalled",
                        "ensemble.degraded",
                        "ensemble.healthy",
                        "rollout.resumed",
                        "rollout.stalled",
                        "ensemble.degraded");

        see(healthy(), DONE, Duration.ofMinutes(10));
        assertThat(types()).endsWith("ensemble.healthy", "rollout.resumed").hasSize(8);
    }

    @Test
    void pushThatEndsACrashLoopGetsItsAllClearAtOnce() {
        crashAndServe(3);
        sent.clear();

        generation++;
        see(crashed(), DOWN, CYCLE);
        see(healthy(), DONE, CYCLE);

        assertThat(types()).containsExactly("ensemble.healthy", "rollout.resumed");
    }

    @Test
    void allClearComesAlthoughTheTroubleEndedWhileTheDaemonRestarted() {
        see(crashed(), CRASHING, MINUTE);
        sent.clear();

        restartDaemon();
        see(healthy(), DONE, MINUTE);

        assertThat(texts()).containsExactly("healthy again after 60 s", "no longer stalled (member-crashing)");
    }

    @Test
    void stoppedEnsembleSendsNothingUntilItsStartIsLate() {
        Scene none = healthy();
        List.of(1, 2, 3).forEach(id -> none.member(id).withoutInstance());
        status = status.stopped(true);
        see(none.spec(spec -> spec.stopped(true)), new Decision.Done(true), Duration.ofHours(1));
        restartDaemon();
        see(none, new Decision.Done(true), MINUTE);

        status = status.stopped(false);
        generation++;
        see(none.spec(spec -> spec.stopped(false)), DOWN, Scene.PROGRESS_DEADLINE);
        assertThat(types()).isEmpty();

        see(none, DOWN, MINUTE);
        assertThat(types()).containsExactly("ensemble.degraded");
    }

    @Test
    void degradedEnsembleThatIsStoppedIsHealthyOnlyAfterItsStart() {
        see(crashed(), DOWN, MINUTE);
        Scene none = healthy();
        List.of(1, 2, 3).forEach(id -> none.member(id).withoutInstance());
        status = status.stopped(true);
        see(none.spec(spec -> spec.stopped(true)), new Decision.Done(true), MINUTE);
        status = status.stopped(false);
        see(none.spec(spec -> spec.stopped(false)), DOWN, MINUTE);
        assertThat(types()).containsExactly("ensemble.degraded");

        see(healthy(), DONE, CYCLE);
        assertThat(types()).containsExactly("ensemble.degraded", "ensemble.healthy");
    }

    @Test
    void restartOfTheDaemonBesideAHealthyEnsembleSendsNothing() {
        restartDaemon();
        see(healthy(), DONE, MINUTE);

        assertThat(sent).isEmpty();
    }

    @Test
    void cyclesThatKeepFailingAreReportedWithTheMemberThatDiesMeanwhile() {
        fail(healthy(), CYCLE);
        see(healthy(), DONE, CYCLE);
        assertThat(sent).isEmpty();

        fail(healthy(), Duration.ofMinutes(5));
        fail(crashed(), MINUTE);
        restartDaemon();
        see(healthy(), DONE, CYCLE);

        assertThat(types())
                .containsExactly("reconcile.failing", "ensemble.degraded", "reconcile.recovered", "ensemble.healthy");
        assertThat(texts()).first().isEqualTo("reconciliation fails: cycle-failed");
    }

    @Test
    void findingIsNotClearedWhileItsMemberIsDown() {
        diskIsSlow = true;
        see(healthy(), DONE, MINUTE);
        diskIsSlow = false;
        see(crashed(), DOWN, CYCLE);
        diskIsSlow = true;
        see(healthy(), DONE, MINUTE);
        diskIsSlow = false;
        see(healthy(), DONE, MINUTE);

        assertThat(texts()).containsExactly("member 2: fsync takes 13 s", "DiskSlow cleared after 135 s");
    }

    @Test
    void restartedDaemonRepeatsAFindingOnceOrSendsItsAllClear() {
        diskIsSlow = true;
        see(healthy(), DONE, MINUTE);
        restartDaemon();
        see(healthy(), DONE, MINUTE);
        restartDaemon();
        diskIsSlow = false;
        see(healthy(), DONE, MINUTE);

        assertThat(types()).containsExactly("disk.slow", "disk.slow", "finding.cleared");
    }

    private void crashAndServe(int times) {
        for (int restart = 0; restart < times; restart++) {
            see(crashed(), CRASHING, MINUTE);
            see(healthy(), DONE, MINUTE);
        }
    }

    private static Scene healthy() {
        return Scene.of(3);
    }

    private static Scene crashed() {
        return healthy().member(2).crashed().scene();
    }

    private static Scene rejected(Scene scene) {
        return scene.rejections(new Rejections(Optional.empty(), Optional.of("no downgrade"), List.of()));
    }

    private static Decision waitsAt(Gate gate) {
        return new Decision.Wait(gate, gate.toString(), Optional.empty());
    }

    private void restartDaemon() {
        RolloutNotifications notifications = new RolloutNotifications(
                notification -> {
                    if (!List.of("rollout.began", "rollout.done").contains(notification.type())) {
                        sent.add(notification);
                    }
                },
                Clock.systemUTC());
        tracker = new ProgressTracker((id, change) -> change.accept(notifications));
        latest = Optional.empty();
    }

    private void see(Scene scene, Decision decision, Duration time) {
        for (Instant end = now.plus(time); now.isBefore(end); now = now.plus(CYCLE)) {
            tell(ReconcileResult.of(result(scene, decision), now, Duration.ZERO));
        }
    }

    private void fail(Scene scene, Duration time) {
        Decision held = waitsAt(Gate.CYCLE_FAILED);
        for (Instant end = now.plus(time); now.isBefore(end); now = now.plus(CYCLE)) {
            tell(ReconcileResult.failed(latest, Optional.of(result(scene, held)), held.reason(), now, Duration.ZERO));
        }
    }

    private void tell(ReconcileResult result) {
        latest = Optional.of(result);
        tracker.seen(Scene.ID, result);
    }

    private ReconcileCycle.Result result(Scene scene, Decision decision) {
        Observed observed = scene.reported(status).observed();
        Desired desired = Desired.of(Scene.ID, scene.desired().spec(), generation);
        status = StatusReport.of(status, desired, observed, decision, Optional.empty(), now);
        List<Condition> conditions = new ArrayList<>(status.conditions());
        conditions.removeIf(condition -> condition.type().equals("DiskSlow"));
        if (diskIsSlow) {
            conditions.add(new Condition(
                    "DiskSlow", "True", "Slow", "member 2: fsync takes 13 s", Scene.NOW.toString(), generation));
        }
        status = status.with(generation, conditions, status.rollout(), status.source());
        return new ReconcileCycle.Result(
                StoredEnsemble.first(Scene.ID, desired.spec(), Optional.empty()).with(status),
                decision,
                decision.act().map(act -> new Attempt(act.step(), act.reason(), new Outcome.Applied(), now, now)),
                observed,
                History.EMPTY);
    }

    private List<String> types() {
        return sent.stream().map(Notification::type).toList();
    }

    private List<String> texts() {
        return sent.stream().map(Notification::text).toList();
    }
}
