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

/** What {@link RestoreCommand} does when all data is replaced: it makes the request, and waits for the daemon. Methods return the exit code. */
record FullRestore(TargetCommand command, Ensembles ensembles, WaitOptions waiting) {
    private static final int NEEDS_A_PERSON = 3;
    private static final Duration START_ATTEMPTS = Duration.ofMinutes(1);

    int replaceLostData(EnsembleResource read, Backup backup) {
        EnsembleResource ensemble = afterStartAttempts(read);
        RolloutRequests requests = new RolloutRequests(ensembles, Clock.systemUTC());
        requests.requireLostData(ensemble);
        command.progress("backup: " + BackupTable.describe(backup));
        command.progress("What was written to " + ensemble.id() + " after " + SafeText.of(backup.time())
                + " is lost, and every client session expires.");
        command.progress(requests.restore(ensemble, backup));
        releaseStrandedVolumes(ensemble);
        return waiting.requestOnly ? 0 : settled(ensembles.get(ensemble.id().name()), "the backup");
    }

    int recover(EnsembleResource read, int survivor) {
        EnsembleResource ensemble = afterStartAttempts(read);
        RolloutRequests requests = new RolloutRequests(ensembles, Clock.systemUTC());
        requests.requireSurvivor(ensemble, survivor);
        command.progress("All members of " + ensemble.id() + " get the data of member " + survivor
                + ", which may lack the last acknowledged writes, and every client session expires.");
        Recovery begun = ensemble.status().memory().recovering();
        if (begun != null
                && begun.survivor() != survivor
                && !ensemble.status().memory().canCancel()) {
            command.progress("Member " + survivor + " may have the data of member " + begun.survivor()
                    + " by now; its own is then in the directory aside of its volumes.");
        }
        command.progress(requests.recover(ensemble, survivor));
        releaseStrandedVolumes(ensemble);
        return waiting.requestOnly ? 0 : settled(ensembles.get(ensemble.id().name()), "member " + survivor);
    }

    /** Follows the request, so that the status has the kubectl command if this user lacks the rights. */
    private void releaseStrandedVolumes(EnsembleResource ensemble) {
        for (MemberStatus member : RolloutRequests.stranded(ensemble)) {
            List<String> volumes = ensembles.releaseVolumes(ensemble, member.name());
            command.progress("Member " + member.id()
                    + " gets new PVCs, also if you cancel. Its old volumes are retained until you delete them: "
                    + SafeText.of(String.join(", ", volumes)));
        }
    }

    /** Each time Kubernetes restarts a server that has no data, the gate is member-down instead of data-lost for some seconds. */
    private EnsembleResource afterStartAttempts(EnsembleResource ensemble) {
        Predicate<EnsembleResource> isClear = now -> now.status().leader() != null
                || !RolloutRequests.stranded(now).isEmpty()
                || !Summary.of(now).gate().equals(Optional.of(Gate.MEMBER_DOWN));
        return isClear.test(ensemble)
                ? ensemble
                : new Awaited(ensembles, START_ATTEMPTS, command::progress)
                        .until(ensemble, isClear, now -> "waiting for the members that are trying to start");
    }

    private int settled(EnsembleResource requested, String source) {
        Optional<String> request = requested.requests().restore();
        EnsembleResource last = new Awaited(ensembles, waiting.timeout, command::progress)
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
            // It must not bring back this backup when data is lost again
            RestoreCommand.withdraw(ensembles, last, Requests.RESTORE);
            command.out().println("done: " + last.id() + " serves the data of " + source);
            return 0;
        }
        if (isHandled(last, request) && isLost(last)) {
            return command.fail(
                    "the ensemble is still without its data; if the CRD is older than the daemon, upgrade it (k8s/base/crd.yaml): "
                            + line(last));
        }
        return unfinished(last, isAtRest(last));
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
        return waiting.requestOnly ? 0 : rolledBack(ensembles.get(ensemble.id().name()), request);
    }

    private String rollbackCommand(EnsembleResource ensemble, String time) {
        return Program.name() + " restore " + ensembles.arguments(ensemble.id()) + " --backup " + time + " --roll-back "
                + ensemble.id();
    }

    private int rolledBack(EnsembleResource requested, String request) {
        Predicate<EnsembleResource> isRead = now ->
                isHandled(now, Optional.of(request)) || rollback(now, request).isPresent();
        Predicate<EnsembleResource> isOver = now -> rollback(now, request)
                .map(rollback -> rollback.failure() != null
                        || (rollback.inProgress()
                                ? now.status().isTrue("Stalled")
                                        && Summary.of(now).gate().equals(Optional.of(Gate.RESTORE))
                                : isServing(now) || isAtRest(now)))
                .orElseGet(() -> isRead.test(now) || !now.requests().restore().equals(Optional.of(request)));
        EnsembleResource last = new Awaited(ensembles, waiting.timeout, command::progress)
                .until(requested, isOver, now -> isRead.test(now) ? line(now) : "waiting for the daemon");
        Optional<RollbackStatus> rollback = rollback(last, request);
        if (isOver.test(last)
                && rollback.filter(RollbackStatus::inProgress).isEmpty()
                && last.requests().restore().equals(Optional.of(request))) {
            RestoreCommand.withdraw(ensembles, last, Requests.RESTORE);
        }
        if (isOver.test(last) && rollback.filter(each -> each.failure() == null).isEmpty()) {
            return command.fail("not rolled back, and no data was changed: "
                    + rollback.map(each -> SafeText.of(each.failure()))
                            .orElse(
                                    isRead.test(last)
                                            ? "the daemon or the CRD is older than this command: upgrade both (k8s/base/crd.yaml)"
                                            : "the request was withdrawn or replaced"));
        }
        rollback.map(RollbackStatus::undo)
                .ifPresent(undo -> command.out().println("To undo it: " + rollbackCommand(last, SafeText.of(undo))));
        if (isOver.test(last)
                && !rollback.orElseThrow().inProgress()
                && last.status().isTrue("Available")) {
            command.out().println("done: " + last.id() + " serves the data of the backup");
            return 0;
        }
        return unfinished(last, isOver.test(last));
    }

    private static Optional<RollbackStatus> rollback(EnsembleResource ensemble, String request) {
        return Optional.ofNullable(ensemble.status().memory().rollback())
                .filter(rollback -> request.equals(rollback.request()));
    }

    /** Only the daemon knows whether it was in time. */
    int cancel(EnsembleResource ensemble) {
        Optional<String> request =
                Optional.of(new RolloutRequests(ensembles, Clock.systemUTC()).cancelRestore(ensemble));
        command.progress("requested: cancel the restore of " + ensemble.id());
        if (waiting.requestOnly) {
            return 0;
        }
        EnsembleResource last = new Awaited(ensembles, waiting.timeout, command::progress)
                .until(
                        ensembles.get(ensemble.id().name()),
                        now -> !now.status().memory().canCancel(),
                        now -> "waiting for the daemon");
        Memory memory = last.status().memory();
        if (isHandled(last, request)
                || (memory.wantedData().isEmpty()
                        && ensemble.requests()
                                .restore()
                                .flatMap(asked -> rollback(last, asked))
                                .map(RollbackStatus::failure)
                                .isPresent())) {
            command.out()
                    .println("cancelled: the volumes of " + last.id()
                            + " are unchanged, and stopped servers start again");
            return 0;
        }
        if (memory.canCancel()) {
            return unfinished(last, false);
        }
        if (memory.restoreSource().isEmpty()
                && !isHandled(last, ensemble.requests().restore())
                && !ensemble.status().memory().canCancel()) {
            command.out().println("withdrawn: the daemon has not begun the restore of " + last.id());
            return 0;
        }
        return command.fail(RolloutRequests.tooLate(last));
    }

    private int unfinished(EnsembleResource last, boolean needsAPerson) {
        int code = command.fail(
                (needsAPerson ? "" : "not done within " + waiting.timeout.toSeconds() + " s; it continues: ")
                        + line(last));
        return needsAPerson ? NEEDS_A_PERSON : code;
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

    /** A change that waits for its window or a person does not keep the restored data from being served. */
    private static boolean isServing(EnsembleResource ensemble) {
        EnsembleStatus status = ensemble.status();
        return Summary.of(ensemble).state().isDone()
                || (status.memory().wantedData().isEmpty()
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
