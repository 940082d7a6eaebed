package dev.ensembled.cli;

import dev.ensembled.cli.view.BackupTable;
import dev.ensembled.client.EnsembleResource;
import dev.ensembled.client.Ensembles;
import dev.ensembled.client.RolloutRequests;
import dev.ensembled.client.Summary;
import dev.ensembled.client.Summary.State;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.spec.model.Backup;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Memory;
import dev.ensembled.reconciler.spec.model.Recovery;
import dev.ensembled.reconciler.spec.model.Requests;
import dev.ensembled.reconciler.spec.model.RollbackStatus;
import dev.ensembled.reconciler.spec.model.SafeText;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The modes of {@link RestoreCommand} that replace all data. Each makes a request, waits for the daemon, and returns
 * the exit code.
 */
record FullRestore(TargetCommand command, Ensembles ensembles, WaitOptions waiting) {
    private static final int ACTION_REQUIRED = 3;
    private static final Duration START_ATTEMPTS = Duration.ofMinutes(1);

    int replaceLostData(EnsembleResource initial, Backup backup) {
        EnsembleResource ensemble = afterStartAttempts(initial);
        RolloutRequests requests = new RolloutRequests(ensembles, Clock.systemUTC());
        requests.requireLostData(ensemble);
        command.progress("backup: " + BackupTable.describe(backup));
        command.progress("What was written to " + ensemble.id() + " after " + SafeText.of(backup.time())
                + " is lost, and every client session expires.");
        command.progress(requests.restore(ensemble, backup));
        releaseStrandedVolumes(ensemble);
        return waiting.requestOnly
                ? 0
                : awaitRestore(ensembles.get(ensemble.id().name()), "the backup");
    }

    int recover(EnsembleResource initial, int survivor) {
        EnsembleResource ensemble = afterStartAttempts(initial);
        RolloutRequests requests = new RolloutRequests(ensembles, Clock.systemUTC());
        requests.requireSurvivor(ensemble, survivor);
        command.progress("All members of " + ensemble.id() + " get the data of member " + survivor
                + ", which may lack the last acknowledged writes, and every client session expires.");
        Recovery ongoing = ensemble.status().memory().recovering();
        if (ongoing != null
                && ongoing.survivor() != survivor
                && !ensemble.status().memory().canCancel()) {
            command.progress("Member " + survivor + " may have the data of member " + ongoing.survivor()
                    + " by now; its own is then in the directory aside of its volumes.");
        }
        command.progress(requests.recover(ensemble, survivor));
        releaseStrandedVolumes(ensemble);
        return waiting.requestOnly
                ? 0
                : awaitRestore(ensembles.get(ensemble.id().name()), "member " + survivor);
    }

    /**
     * Called after the request is made, so that the status shows the equivalent kubectl command if this user lacks
     * permission.
     */
    private void releaseStrandedVolumes(EnsembleResource ensemble) {
        for (MemberStatus member : RolloutRequests.stranded(ensemble)) {
            List<String> volumes = ensembles.releaseVolumes(ensemble, member.name());
            command.progress("Member " + member.id()
                    + " gets new PVCs, also if you cancel. Its old volumes are retained until you delete them: "
                    + SafeText.of(String.join(", ", volumes)));
        }
    }

    /**
     * Waits out start attempts: whenever Kubernetes restarts a server without data, the gate is briefly member-down
     * instead of data-lost.
     */
    private EnsembleResource afterStartAttempts(EnsembleResource ensemble) {
        Predicate<EnsembleResource> isConclusive = now -> now.status().leader() != null
                || !RolloutRequests.stranded(now).isEmpty()
                || !Summary.of(now).gate().equals(Optional.of(Gate.MEMBER_DOWN));
        return isConclusive.test(ensemble)
                ? ensemble
                : new EnsemblePoller(ensembles, START_ATTEMPTS, command::progress)
                        .until(ensemble, isConclusive, now -> "waiting for the members that are trying to start");
    }

    private int awaitRestore(EnsembleResource requested, String source) {
        Optional<String> request = requested.requests().restore();
        EnsembleResource last = new EnsemblePoller(ensembles, waiting.timeout, command::progress)
                .until(
                        requested,
                        now -> (isHandled(now, request) && (isServing(now) || isAtRest(now))) || isCancelled(now),
                        now -> isHandled(now, request)
                                        || !isLost(now)
                                        || !RolloutRequests.stranded(now).isEmpty()
                                ? line(now)
                                : "waiting for the daemon");
        if (isCancelled(last)) {
            return command.fail("the restore was cancelled");
        }
        if (isHandled(last, request) && isServing(last)) {
            // Withdrawn, so that a future data loss does not restore this backup again
            RestoreCommand.withdraw(ensembles, last, Requests.RESTORE);
            command.out().println("done: " + last.id() + " serves the data of " + source);
            return 0;
        }
        if (isHandled(last, request) && isLost(last)) {
            return command.fail(
                    "the ensemble is still without its data; if the CRD is older than the daemon, upgrade it (k8s/base/crd.yaml): "
                            + line(last));
        }
        return reportUnfinished(last, isAtRest(last));
    }

    int rollBack(EnsembleResource ensemble, Backup backup, boolean yes) {
        RolloutRequests requests = new RolloutRequests(ensembles, Clock.systemUTC());
        requests.requireHealth(ensemble);
        String time = SafeText.of(backup.time());
        command.out().println("Rollback of " + ensemble.id() + " to the backup " + BackupTable.describe(backup) + ":");
        command.out()
                .println("  1. Check that backup, and back up the present data, so that the rollback can be undone.");
        command.out()
                .println(
                        "  2. Stop all servers at once, regardless of pauses, windows and disruption budgets. Clients are not served.");
        command.out().println("  3. Put the backup on all volumes. Until then, --cancel cancels the rollback.");
        command.out()
                .println("  4. Start the servers. Everything written after " + time
                        + " is gone, and every client session expires.");
        command.out().println("Stop the applications first: what they write during step 1 may be in neither backup.");
        if (!yes) {
            command.out().println("Nothing was changed. To roll back: " + rollbackCommand(ensemble, time) + " --yes");
            return 0;
        }
        String request = requests.rollBack(ensemble, backup);
        command.progress("requested: roll back " + ensemble.id());
        return waiting.requestOnly
                ? 0
                : awaitRollback(ensembles.get(ensemble.id().name()), request);
    }

    private String rollbackCommand(EnsembleResource ensemble, String time) {
        return Program.name() + " restore " + ensembles.arguments(ensemble.id()) + " --backup " + time + " --roll-back "
                + ensemble.id();
    }

    private int awaitRollback(EnsembleResource requested, String request) {
        Predicate<EnsembleResource> isAcknowledged = now ->
                isHandled(now, Optional.of(request)) || rollback(now, request).isPresent();
        Predicate<EnsembleResource> isFinished = now -> rollback(now, request)
                .map(rollback -> rollback.failure() != null
                        || (rollback.inProgress()
                                ? now.status().isTrue("Stalled")
                                        && Summary.of(now).gate().equals(Optional.of(Gate.RESTORE))
                                : isServing(now) || isAtRest(now)))
                .orElseGet(() ->
                        isAcknowledged.test(now) || !now.requests().restore().equals(Optional.of(request)));
        EnsembleResource last = new EnsemblePoller(ensembles, waiting.timeout, command::progress)
                .until(requested, isFinished, now -> isAcknowledged.test(now) ? line(now) : "waiting for the daemon");
        Optional<RollbackStatus> rollback = rollback(last, request);
        if (isFinished.test(last)
                && rollback.filter(RollbackStatus::inProgress).isEmpty()
                && last.requests().restore().equals(Optional.of(request))) {
            RestoreCommand.withdraw(ensembles, last, Requests.RESTORE);
        }
        if (isFinished.test(last)
                && rollback.filter(each -> each.failure() == null).isEmpty()) {
            return command.fail("not rolled back, and no data was changed: "
                    + rollback.map(each -> SafeText.of(each.failure()))
                            .orElse(
                                    isAcknowledged.test(last)
                                            ? "the daemon or the CRD is older than this command: upgrade both (k8s/base/crd.yaml)"
                                            : "the request was withdrawn or replaced"));
        }
        rollback.map(RollbackStatus::undo)
                .ifPresent(undo -> command.out().println("To undo it: " + rollbackCommand(last, SafeText.of(undo))));
        if (isFinished.test(last)
                && !rollback.orElseThrow().inProgress()
                && last.status().isTrue("Available")) {
            command.out().println("done: " + last.id() + " serves the data of the backup");
            return 0;
        }
        return reportUnfinished(last, isFinished.test(last));
    }

    private static Optional<RollbackStatus> rollback(EnsembleResource ensemble, String request) {
        return Optional.ofNullable(ensemble.status().memory().rollback())
                .filter(rollback -> request.equals(rollback.request()));
    }

    /** Requests the cancellation and waits for the result, because only the daemon knows whether it came in time. */
    int cancel(EnsembleResource ensemble) {
        Optional<String> request =
                Optional.of(new RolloutRequests(ensembles, Clock.systemUTC()).cancelRestore(ensemble));
        command.progress("requested: cancel the restore of " + ensemble.id());
        if (waiting.requestOnly) {
            return 0;
        }
        EnsembleResource last = new EnsemblePoller(ensembles, waiting.timeout, command::progress)
                .until(
                        ensembles.get(ensemble.id().name()),
                        now -> !now.status().memory().canCancel(),
                        now -> "waiting for the daemon");
        Memory memory = last.status().memory();
        if (isHandled(last, request)
                || (memory.desiredDataSource().isEmpty()
                        && ensemble.requests()
                                .restore()
                                .flatMap(original -> rollback(last, original))
                                .map(RollbackStatus::failure)
                                .isPresent())) {
            command.out()
                    .println("cancelled: the volumes of " + last.id()
                            + " are unchanged, and stopped servers start again");
            return 0;
        }
        if (memory.canCancel()) {
            return reportUnfinished(last, false);
        }
        if (memory.restoreSource().isEmpty()
                && !isHandled(last, ensemble.requests().restore())
                && !ensemble.status().memory().canCancel()) {
            command.out().println("withdrawn: the daemon has not begun the restore of " + last.id());
            return 0;
        }
        return command.fail(RolloutRequests.tooLate(last));
    }

    private int reportUnfinished(EnsembleResource last, boolean actionRequired) {
        int code = command.fail(
                (actionRequired ? "" : "not done within " + waiting.timeout.toSeconds() + " s; it continues: ")
                        + line(last));
        return actionRequired ? ACTION_REQUIRED : code;
    }

    private static boolean isLost(EnsembleResource ensemble) {
        return Summary.of(ensemble).gate().equals(Optional.of(Gate.DATA_LOST));
    }

    private static boolean isCancelled(EnsembleResource ensemble) {
        Optional<String> request = ensemble.requests().restore().filter(Requests::cancelsRestore);
        return request.isPresent() && isHandled(ensemble, request);
    }

    private static boolean isHandled(EnsembleResource ensemble, Optional<String> request) {
        return Optional.ofNullable(ensemble.status().memory())
                .map(Memory::handledRestore)
                .equals(request);
    }

    /** Whether the restored data is being served, even if a change still waits for a window or for the user. */
    private static boolean isServing(EnsembleResource ensemble) {
        EnsembleStatus status = ensemble.status();
        return Summary.of(ensemble).state().isDone()
                || (status.memory().desiredDataSource().isEmpty()
                        && status.isTrue("Available")
                        && status.sanityTested() != null);
    }

    private static boolean isAtRest(EnsembleResource ensemble) {
        State state = Summary.of(ensemble).state();
        return state.isDone() || state == State.STALLED || state == State.HELD;
    }

    private static String line(EnsembleResource ensemble) {
        Summary summary = Summary.of(ensemble);
        return summary.title() + ": " + summary.reason();
    }
}
