package dev.ensembled.reconciler.rollout.lifecycle;

import dev.ensembled.reconciler.observed.Backups.Filling;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.rollout.decision.DataStep;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.Epochs;
import dev.ensembled.reconciler.rollout.decision.Fingerprint;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.decision.StatusStep;
import dev.ensembled.reconciler.rollout.situation.Mode;
import dev.ensembled.reconciler.rollout.situation.Situation;
import dev.ensembled.reconciler.spec.model.Backup;
import dev.ensembled.reconciler.spec.model.BackupStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Memory;
import dev.ensembled.reconciler.spec.model.Requests;
import dev.ensembled.reconciler.spec.model.RestoreSpec;
import dev.ensembled.reconciler.spec.model.RollbackRequest;
import dev.ensembled.reconciler.spec.model.RollbackStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Returns a healthy ensemble to a backup on a user's request (docs/invariants.md, rule 16).
 *
 * <ol>
 * <li>Accept or reject the request, once. No restore is recorded yet, so nothing happens if an older CRD prunes the
 *     answer.
 * <li>Check that the backup can be restored, and back up the current data. The servers keep serving meanwhile.
 * <li>Continue like any other {@linkplain Restoration restore}.
 * </ol>
 *
 * <p>Until the first volume may be written, any failure cancels the rollback. It is never retried.
 */
public final class Rollback {
    /** Also allows for a client whose clock is wrong. */
    private static final Duration ACCEPTED_WITHIN = Duration.ofMinutes(5);

    private static final Duration PREPARED_WITHIN = Duration.ofHours(1);
    /** Limits the writes between the last backup and the stop of the servers, which are in no backup. */
    private static final Duration STOPPED_WITHIN = Duration.ofMinutes(1);

    private static final String OTHER_SERVERS = "the pods or the membership are not those for which it was requested";

    private final Situation situation;
    private final Memory memory;
    private final RollbackStatus rollback;
    private final Instant since;

    private Rollback(Situation situation) {
        this.situation = situation;
        this.memory = situation.observed().status().memory();
        this.rollback = memory.rollback();
        this.since = Instant.parse(rollback.since());
    }

    static boolean isInProgress(Situation situation) {
        return situation.observed().status().memory().rollingBack().isPresent();
    }

    /** Accepts or rejects a new request for a rollback; empty if there is none. */
    public static Optional<Decision> answer(Situation situation) {
        String handled = situation.observed().status().memory().handledRestore();
        return situation
                .desired()
                .requests()
                .restore()
                .filter(value -> RollbackRequest.isRollbackRequested(value) && !value.equals(handled))
                .map(value -> answer(situation, value));
    }

    private static Decision answer(Situation situation, String value) {
        String now = situation.now().truncatedTo(ChronoUnit.SECONDS).toString();
        Optional<RollbackRequest> request = RollbackRequest.of(value);
        Optional<String> refusal = request.isEmpty()
                ? Optional.of("the request is malformed; \"ensembled restore --roll-back\" makes one")
                : refusal(situation, request.get());
        if (refusal.isPresent()) {
            return new Decision.Act(
                    new StatusStep.AnswerRollback(new RollbackStatus(value, now, null, null, null, refusal.get())),
                    "no data is changed");
        }
        RestoreSpec to = new RestoreSpec(null, request.get().backup().toString(), Restoration.destination(situation));
        return new Decision.Act(
                new StatusStep.AnswerRollback(new RollbackStatus(value, now, to, null, null, null)),
                "it was requested");
    }

    private static Optional<String> refusal(Situation situation, RollbackRequest request) {
        if (Duration.between(request.made(), situation.now()).abs().compareTo(ACCEPTED_WITHIN) > 0) {
            return Optional.of("it was requested at " + request.made() + ", which is not within "
                    + ACCEPTED_WITHIN.toMinutes() + " minutes of the daemon's clock");
        }
        if (situation.mode() == Mode.STOPPED) {
            return Optional.of("the ensemble is stopped: remove spec.stopped first");
        }
        // A resource that was created again has no record of a sanity test.
        if (!Fingerprint.parse(request.servers()).hasSameServers(situation.proof())) {
            return Optional.of(OTHER_SERVERS);
        }
        return obstacle(situation, request);
    }

    /**
     * Returns why the servers must not be stopped: they have changed, one might never terminate, or they would not come
     * back as they are (rule 14).
     */
    private static Optional<String> obstacle(Situation situation, RollbackRequest request) {
        if (!Fingerprint.parse(request.servers()).hasSameServers(situation.fingerprint())) {
            return Optional.of(OTHER_SERVERS);
        }
        Optional<Member> unhealthy = situation.counted().stream()
                .filter(member -> !member.isHealthy())
                .findFirst();
        if (unhealthy.isPresent()) {
            return Optional.of("member " + unhealthy.get().id() + " is not healthy");
        }
        if (situation.desired().spec().backup() == null) {
            return Optional.of("the spec asks for no backups");
        }
        if (!situation.counted().stream().allMatch(member -> runsTemplate(situation, member))) {
            return Optional.of("a rolling restart is in progress: finish or revert that change first");
        }
        Membership now = situation.members();
        if (!situation.counted().stream().allMatch(member -> now.has(member.id()))) {
            return Optional.of("a server is waiting to join: finish or revert that change first");
        }
        Membership afterwards = Restoration.membership(situation, now);
        boolean same = now.sameAs(afterwards) && now.tlsOnly().equals(afterwards.tlsOnly());
        return same
                ? Optional.empty()
                : Optional.of("a change of groups, weights or client ports is pending: finish or revert it first");
    }

    private static boolean runsTemplate(Situation situation, Member member) {
        return member.instance()
                .flatMap(instance -> situation.observed().target().filter(target -> target.aspects()
                        .equals(instance.aspects())))
                .isPresent();
    }

    /** Returns the next step of an accepted rollback whose restore has not begun, or cancels the rollback. */
    public static Decision prepare(Situation situation) {
        Rollback accepted = new Rollback(situation);
        return accepted.cancelIfFailed().orElseGet(accepted::checkAndSaveData);
    }

    /** Returns the step that ends a rollback early; empty if the restore continues, or is not part of a rollback. */
    public static Optional<Decision> duringRestore(Situation situation) {
        if (!isInProgress(situation)) {
            return Optional.empty();
        }
        Rollback accepted = new Rollback(situation);
        return accepted.memory.canCancel() ? accepted.cancelIfFailed() : accepted.endIfRestored();
    }

    private Optional<Decision> cancelIfFailed() {
        return RollbackRequest.of(rollback.request())
                .map(this::failure)
                .orElse(Optional.of("its record is malformed"))
                .map(why -> Restoration.cancel(situation, why));
    }

    /** An old copy of the status may have been put on an ensemble that already serves the restored data. */
    private Optional<Decision> endIfRestored() {
        return RollbackRequest.of(rollback.request())
                .filter(this::servesRestoredData)
                .map(done -> new Decision.Act(new StatusStep.EndRestore(), "the servers have the backup already"));
    }

    private boolean servesRestoredData(RollbackRequest request) {
        return situation.observed().leader().isPresent()
                && (situation.members().version() >>> Integer.SIZE)
                        >= (request.configVersion() >>> Integer.SIZE) + Epochs.FAR_AHEAD;
    }

    private Optional<String> failure(RollbackRequest request) {
        Optional<String> asked = situation.desired().requests().restore();
        if (!asked.equals(Optional.of(rollback.request()))) {
            return Optional.of(
                    asked.filter(Requests::cancelsRestore).isPresent()
                            ? Restoration.CANCELLED
                            : "its request was withdrawn or replaced");
        }
        if (situation.now().isAfter(since.plus(PREPARED_WITHIN))) {
            return Optional.of("it was not ready within " + PREPARED_WITHIN.toMinutes() + " minutes");
        }
        Filling filling = situation.observed().backups().filling();
        if (filling.state() == Filling.State.FAILED) {
            return Optional.of(filling.detail());
        }
        if (situation.mode() == Mode.PREPARING_ROLLBACK) {
            return obstacle(situation, request).or(this::failedBackup);
        }
        if (situation.observed().replicas().count() == 0) {
            return Optional.empty();
        }
        return situation
                        .observed()
                        .backups()
                        .status()
                        .or(() -> Optional.ofNullable(
                                situation.observed().status().backup()))
                        .flatMap(this::undo)
                        .isPresent()
                ? obstacle(situation, request)
                : Optional.of("the servers were not stopped in time after the backup of the present data");
    }

    private Optional<String> failedBackup() {
        return situation
                .observed()
                .backups()
                .status()
                .map(BackupStatus::failed)
                .filter(failed -> !Instant.parse(failed.time()).isBefore(since))
                .map(failed -> "the present data was not saved: " + failed.message());
    }

    private Decision checkAndSaveData() {
        Optional<BackupStatus> known = situation.observed().backups().status();
        Filling.State state = situation.observed().backups().filling().state();
        if (state == Filling.State.NOT_BEGUN) {
            return new Decision.Act(
                    new DataStep.CheckBackup(rollback.to(), Set.of()), "no server stops for a damaged backup");
        }
        if (state != Filling.State.CHECKED || known.isEmpty()) {
            return waiting("the backup " + rollback.to().backup() + " is being checked before the rollback");
        }
        if (known.get().running() != null) {
            return waiting("the present data is being backed up before the rollback");
        }
        if (known.get().backups().stream()
                .noneMatch(backup -> backup.time().equals(rollback.to().backup()))) {
            return Restoration.cancel(situation, "the backup " + rollback.to().backup() + " no longer exists");
        }
        return undo(known.get())
                .map(undo -> new Decision.Act(
                        new StatusStep.BeginRestore(
                                rollback.to(), Optional.of(rollback.request()), Optional.of(undo.time())),
                        "the present data is in the backup " + undo.time()))
                .orElseGet(() -> new Decision.Act(
                        new DataStep.BackUp(
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(rollback.to().backup()),
                                Optional.empty()),
                        "the rollback can then be undone"));
    }

    /** Returns the backup that was made for this rollback, if it is still fresh. */
    private Optional<Backup> undo(BackupStatus known) {
        return known.newest()
                .filter(backup -> rollback.to().backup().equals(backup.rollback()))
                .filter(backup -> !backup.instant().isBefore(since))
                .filter(backup -> backup.instant()
                        .plusSeconds(Objects.requireNonNullElse(backup.seconds(), 0L))
                        .plus(STOPPED_WITHIN)
                        .isAfter(situation.now()));
    }

    private static Decision waiting(String reason) {
        return new Decision.Wait(Gate.RESTORE, reason, Optional.empty());
    }
}
