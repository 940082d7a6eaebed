package dev.ensembled.reconciler.cycle;

import dev.ensembled.reconciler.accept.SourceState;
import dev.ensembled.reconciler.cycle.Platform.ReadMode;
import dev.ensembled.reconciler.cycle.Reporter.Report;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.history.History;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Rejections;
import dev.ensembled.reconciler.report.PossibleCause;
import dev.ensembled.reconciler.rollout.Rollout;
import dev.ensembled.reconciler.rollout.decision.DataStep;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.decision.StatusStep;
import dev.ensembled.reconciler.rollout.decision.Step;
import dev.ensembled.reconciler.rollout.lifecycle.DueBackup;
import dev.ensembled.reconciler.rollout.membership.StartPermits;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.state.PerEnsemble;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;

/**
 * One reconcile cycle of one ensemble. Start reading the code of ensembled here.
 *
 * <ol>
 *   <li>Read the accepted spec, and derive the desired state.
 *   <li>Observe what exists.
 *   <li>Decide the next step.
 *   <li>If that step may stop a server, observe again without caches and decide again. Only the second decision is
 *       carried out.
 *   <li>Report before a disruptive step, so that what each server had acknowledged is recorded before it stops.
 *   <li>Act: take at most one step.
 *   <li>Report the decision and the outcome of the step.
 *   <li>If no step was taken, start any backup that is due. Record the step in the history.
 *   <li>Remove spent start permits, and publish the connection strings.
 * </ol>
 *
 * <p>The reported status is the only state that must survive a restart, so the daemon may be killed at any moment and
 * its successor continues. Called by many threads, but never concurrently for the same ensemble.
 */
public final class ReconcileCycle {

    private final EnsembleStore store;
    private final Platform platform;
    private final SanityTest sanityTest;
    private final BackupJobs backups;
    private final Reporter reporter;
    private final HistoryRecorder histories;
    private final FollowedHistories followed;
    /** The observation of the cycle in progress, kept for the report in case the cycle fails. */
    private final PerEnsemble<Observed> unreported;

    private final RejectedSteps rejected;
    private final Clock clock;
    private final Decider decider;

    /** Creates a cycle for ensembles without backups. */
    public ReconcileCycle(EnsembleStore store, Platform platform, SanityTest sanityTest, Clock clock) {
        this(store, platform, sanityTest, BackupJobs.NONE, clock);
    }

    public ReconcileCycle(
            EnsembleStore store, Platform platform, SanityTest sanityTest, BackupJobs backups, Clock clock) {
        this(store, platform, sanityTest, backups, clock, Rollout::next);
    }

    /**
     * Creates a cycle with a custom decider. Mutation tests use this to show that each rule of the rollout is needed.
     */
    ReconcileCycle(
            EnsembleStore store,
            Platform platform,
            SanityTest sanityTest,
            BackupJobs backups,
            Clock clock,
            Decider decider) {
        this.store = store;
        this.platform = platform;
        this.sanityTest = sanityTest;
        this.backups = backups;
        this.reporter = new Reporter(store, clock);
        this.histories = new HistoryRecorder(store);
        this.followed = new FollowedHistories(store);
        this.unreported = store.inMemory().perEnsemble();
        this.rejected = new RejectedSteps(store);
        this.clock = clock;
        this.decider = decider;
    }

    /** The pure function that decides. */
    @FunctionalInterface
    interface Decider {
        Decision next(Desired desired, Observed observed, Instant now);
    }

    /**
     * The result of a cycle.
     *
     * @param ensemble the stored ensemble, with the status that this cycle reported
     * @param attempt the step that was tried; empty if none was
     * @param history the history including this cycle, if the stored history could be read
     */
    public record Result(
            StoredEnsemble ensemble, Decision decision, Optional<Attempt> attempt, Observed observed, History history) {

        private Result with(History recorded) {
            return new Result(ensemble, decision, attempt, observed, recorded);
        }

        public EnsembleStatus status() {
            return ensemble.status();
        }

        /** The outcome of the step; empty if none was tried. */
        public Optional<Outcome> outcome() {
            return attempt.map(Attempt::outcome);
        }

        /** Whether the decision or the outcome of the step requires the user to act or push. */
        public boolean stalled() {
            return status().isTrue("Stalled");
        }
    }

    /**
     * A step that a cycle tried.
     *
     * @param reason why the step was chosen, for display
     */
    public record Attempt(Step step, String reason, Outcome outcome, Instant began, Instant ended) {}

    /**
     * Runs one cycle.
     *
     * @return empty if there is no such ensemble
     * @throws RetryLaterException if the store or the platform could not be reached; completed work is not undone, and
     *     a later cycle continues
     */
    public Optional<Result> run(EnsembleId id) {
        unreported.remove(id);
        Optional<StoredEnsemble> accepted = stored(id);
        if (accepted.isEmpty()) {
            failIfInvalid(id);
            store.inMemory().forget(id);
        }
        Optional<Result> result = accepted.map(this::run);
        unreported.remove(id);
        return result;
    }

    /**
     * Observes and decides like a cycle, but neither acts nor reports. Used by a standby replica.
     *
     * @return the decision, with the status that the active replica reported; empty if there is no such ensemble
     * @throws RetryLaterException if the store or the platform could not be reached
     */
    public Optional<Result> follow(EnsembleId id) {
        Optional<StoredEnsemble> accepted = stored(id);
        if (accepted.isEmpty()) {
            failIfInvalid(id);
            store.inMemory().forget(id);
        }
        return accepted.map(this::follow);
    }

    /**
     * Reports that a cycle failed, so that the reason appears wherever the ensemble's state is shown.
     *
     * @param held the decision that represents the failure
     * @param repeated whether the previous cycle failed too; only then is the status written to the store
     * @param last the last result, whose observation is reused if the failed cycle made none
     * @return the ensemble with the new status; empty if the store has no valid ensemble with this id
     * @throws RetryLaterException if the store cannot be read
     */
    public Optional<Result> fail(EnsembleId id, Decision held, boolean repeated, Optional<Result> last) {
        Optional<Observed> observed = Optional.ofNullable(unreported.remove(id));
        return stored(id)
                .map(accepted -> accepted.with(reporter.fail(accepted, observed, held, repeated)))
                .map(reported -> new Result(
                        reported,
                        held,
                        Optional.empty(),
                        observed.or(() -> last.map(Result::observed))
                                .orElseGet(() -> Observed.nothing(reported.status())),
                        last.map(Result::history).orElse(History.EMPTY)));
    }

    private Optional<StoredEnsemble> stored(EnsembleId id) {
        return store.get(id).or(() -> store.disallowed(id));
    }

    /**
     * Throws if the stored spec is invalid. The servers are still running, so the ensemble must not be treated as
     * removed.
     */
    private void failIfInvalid(EnsembleId id) {
        store.invalid(id).ifPresent(reason -> {
            throw new RetryLaterException("the stored spec is invalid, and the ensemble is left alone: " + reason);
        });
    }

    private Result follow(StoredEnsemble accepted) {
        histories.follow(accepted);
        Desired desired = Desired.of(accepted);
        Observation view = observe(accepted, desired, ReadMode.CACHED);
        EnsembleStatus status = accepted.status().conditions().isEmpty()
                ? reporter.unreported(accepted, desired, view.observed(), view.decision())
                : accepted.status();
        return new Result(
                accepted.with(status), view.decision(), Optional.empty(), view.observed(), followed.of(accepted));
    }

    private Result run(StoredEnsemble accepted) {
        Desired desired = Desired.of(accepted);
        Observation view = observe(accepted, desired);
        unreported.put(accepted.id(), view.observed());
        Turn turn = view.decision()
                .act()
                .map(act -> act(accepted, desired, view.observed(), act))
                .orElseGet(() -> new Turn(hold(accepted, desired, view)));
        Result last = backUp(desired, turn.result(), turn.reported()).orElse(turn.result());
        History history = histories.record(last, clock.instant());
        StartPermits.spent(view.observed()).forEach(instance -> platform.removePermit(desired, instance));
        Optional.ofNullable(last.status().connection()).ifPresent(strings -> platform.publish(desired, strings));
        return last.with(history);
    }

    private Result hold(StoredEnsemble accepted, Desired desired, Observation view) {
        rejected.forgetUnneeded(accepted, view.decidedAt());
        Observed observed = view.observed().withRejections(rejections(accepted));
        EnsembleStatus status = reporter.report(accepted, desired, observed, view.decision());
        return new Result(accepted.with(status), view.decision(), Optional.empty(), observed, History.EMPTY);
    }

    /** Starts a backup if one is due. A backup does not affect the servers, so it is not a step of the rollout. */
    private Optional<Result> backUp(Desired desired, Result result, Decision held) {
        Instant now = clock.instant();
        return DueBackup.of(desired, result.observed(), held, now)
                .map(due -> new Attempt(due, "it is due", take(due, desired, result.observed()), now, clock.instant()))
                // If the backup did not start, the next cycle retries; nothing waits for it.
                .filter(begun -> begun.outcome().isApplied())
                .map(begun ->
                        new Result(result.ensemble(), held, Optional.of(begun), result.observed(), History.EMPTY));
    }

    private Turn act(StoredEnsemble accepted, Desired desired, Observed observed, Decision.Act act) {
        StoredEnsemble announced =
                act.step().kind().isDisruptive() ? reporter.announce(accepted, desired, observed, act) : accepted;
        Instant began = clock.instant();
        Outcome outcome = take(act.step(), desired, observed);
        Attempt attempt = new Attempt(act.step(), act.reason(), outcome, began, clock.instant());
        rejected.recordAttempt(accepted, attempt);
        Observed after = observed.withRejections(rejections(accepted));
        return afterRepeatedTest(accepted, desired, after, attempt)
                .map(Turn::new)
                .orElseGet(() -> report(announced, desired, after, act, attempt));
    }

    /**
     * Handles a sanity test that was repeated after an election and passed, by reporting the next decision unless that
     * is a step. The test itself is not reported, because it is not a rollout: a Ready ensemble stays Ready, and a
     * closed gate stays closed.
     */
    private Optional<Result> afterRepeatedTest(
            StoredEnsemble accepted, Desired desired, Observed observed, Attempt attempt) {
        if (!attempt.outcome().isApplied() || !attempt.step().repeatsTestIn(observed.status())) {
            return Optional.empty();
        }
        Observed proven = observed.withStatus(attempt.step().recordIn(observed.status(), observed));
        Decision next = decide(accepted, desired, proven, attempt.began());
        if (next.act().isPresent()) {
            return Optional.empty();
        }
        EnsembleStatus status = reporter.report(accepted, proven.status(), desired, proven, next);
        return Optional.of(new Result(accepted.with(status), next, Optional.empty(), proven, History.EMPTY));
    }

    private Turn report(StoredEnsemble accepted, Desired desired, Observed after, Decision.Act act, Attempt attempt) {
        Outcome outcome = attempt.outcome();
        Optional<Decision> instead =
                outcome.rejection().map(rejection -> decide(accepted, desired, after, attempt.ended()));
        if (instead.filter(Decision::isDone).isPresent()) {
            // The spec does not need the rejected step, so no rollout has begun.
            EnsembleStatus ready = reporter.report(accepted, desired, after, instead.get());
            return new Turn(
                    new Result(accepted.with(ready), instead.get(), Optional.of(attempt), after, History.EMPTY));
        }
        // A rejection must not hide what else the ensemble waits for, such as a member that is down.
        Report report = instead.filter(next -> next.closedGate().isPresent())
                .map(next -> new Report(reporter.report(accepted, desired, after, next), next))
                .orElseGet(() -> reporter.report(accepted, desired, after, act, outcome));
        Result result = new Result(accepted.with(report.status()), act, Optional.of(attempt), after, History.EMPTY);
        Decision reported = report.decision();
        // A rejection stalls the ensemble even if the reported gate alone would not.
        return new Turn(
                result,
                reported.closedGate()
                        .filter(gate -> result.stalled())
                        .<Decision>map(gate -> new Decision.Stalled(gate, reported.reason()))
                        .orElse(reported));
    }

    private Outcome take(Step step, Desired desired, Observed observed) {
        return step.accept(new Step.Visitor<>() {
            @Override
            public Outcome visit(Step.OfPlatform taken) {
                try {
                    return platform.act(desired, taken);
                } catch (PlatformRejectionException e) {
                    return new Outcome.Blocked(e.gate(), e.getMessage());
                }
            }

            /** The report that follows each step writes the status. */
            @Override
            public Outcome visit(StatusStep recorded) {
                return new Outcome.Applied();
            }

            @Override
            public Outcome visit(DataStep.RunSanityTest test) {
                return sanityTest.writeAndReadBack(
                        desired.id(), observed.addressOf(test.writer()), observed.addressOf(test.reader()));
            }

            @Override
            public Outcome visit(DataStep.BackUp backup) {
                return backups.begin(desired, observed, backup);
            }

            @Override
            public Outcome visit(DataStep.CheckBackup check) {
                return backups.begin(desired, observed, check);
            }

            @Override
            public Outcome visit(DataStep.FillVolumes filling) {
                return backups.begin(desired, observed, filling);
            }
        });
    }

    /**
     * The result of a cycle before any backup starts.
     *
     * @param reported the result's decision or, if its step was blocked or failed, the gate that was reported instead
     */
    private record Turn(Result result, Decision reported) {
        Turn(Result result) {
            this(result, result.decision());
        }
    }

    private record Observation(Observed observed, Decision decision, Instant decidedAt) {}

    private Observation observe(StoredEnsemble accepted, Desired desired) {
        Observation cached = observe(accepted, desired, ReadMode.CACHED);
        return cached.decision()
                        .act()
                        .filter(act -> act.step().kind().isDisruptive())
                        .isPresent()
                ? observe(accepted, desired, ReadMode.FRESH)
                : cached;
    }

    private Observation observe(StoredEnsemble accepted, Desired desired, ReadMode mode) {
        EnsembleStatus reported = reporter.lastReported(accepted);
        Observed observed = platform.observe(desired, reported, mode)
                .withBackups(backups.observe(desired, reported))
                .withRejections(rejections(accepted));
        Instant now = clock.instant();
        return new Observation(observed, decide(accepted, desired, observed, now), now);
    }

    private Rejections rejections(StoredEnsemble accepted) {
        return new Rejections(accepted.violations(), platform.refusal(accepted.spec()), rejected.of(accepted));
    }

    private Decision decide(StoredEnsemble accepted, Desired desired, Observed observed, Instant now) {
        // Once no file defines the ensemble, users change it by editing its resource.
        if (accepted.edited()
                && accepted.source().filter(SourceState::isReleased).isEmpty()) {
            return new Decision.Wait(
                    Gate.EDITED_SPEC,
                    "the stored spec was edited; waiting for the Git source to restore the accepted spec",
                    Optional.empty());
        }
        return PossibleCause.addTo(decider.next(desired, observed, now), observed);
    }
}
