package dev.ensembled.reconciler.cycle;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.report.Events;
import dev.ensembled.reconciler.report.PossibleCause;
import dev.ensembled.reconciler.report.StatusReport;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.Step;
import dev.ensembled.reconciler.rollout.repair.FailingSanityTest;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.FailedSanityTest;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.state.PerEnsemble;
import dev.ensembled.reconciler.vitals.Trends;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Writes the status when it has changed, and publishes events. Remembers the last written status, because the store may
 * read from a stale cache. Losing that memory causes at most a repeated event.
 */
final class Reporter {
    private static final Duration FAILURE_INTERVAL = Duration.ofSeconds(10);

    private final EnsembleStore store;
    private final Clock clock;
    private final PerEnsemble<EnsembleStatus> written;
    /** The last disruptive step that was announced but not taken. */
    private final PerEnsemble<String> announcedSteps;
    /** The earliest time at which the next failure may be written. */
    private final PerEnsemble<Instant> nextFailureReport;

    private final PerEnsemble<Trends> trends;

    Reporter(EnsembleStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
        this.written = store.inMemory().perEnsemble();
        this.announcedSteps = store.inMemory().perEnsemble();
        this.nextFailureReport = store.inMemory().perEnsemble();
        this.trends = store.inMemory().perEnsemble();
    }

    /** The last status that this daemon or its predecessor reported. */
    EnsembleStatus lastReported(StoredEnsemble accepted) {
        return written.getOrDefault(accepted.id(), accepted.status());
    }

    /** Computes, without writing it, the status of an ensemble for which no replica has reported one yet. */
    EnsembleStatus unreported(StoredEnsemble accepted, Desired desired, Observed observed, Decision decision) {
        return StatusReport.of(accepted.status(), desired, observed, decision, accepted.source(), clock.instant());
    }

    /** Reports a decision without a step. */
    EnsembleStatus report(StoredEnsemble accepted, Desired desired, Observed observed, Decision decision) {
        return report(accepted, lastReported(accepted), desired, observed, decision);
    }

    /** Reports a decision without a step, based on a status that may be ahead of the last reported one. */
    EnsembleStatus report(
            StoredEnsemble accepted, EnsembleStatus before, Desired desired, Observed observed, Decision decision) {
        EnsembleStatus status = status(accepted, before, desired, observed, decision);
        write(accepted, status, false);
        Events.ofDecision(before, decision).forEach(event -> store.publish(accepted.id(), event));
        return status;
    }

    /**
     * Reports that a step is about to be taken, with what each server has acknowledged so far. If the same step was
     * blocked or failed before, the status keeps reporting that.
     *
     * @return the ensemble with its new status
     */
    StoredEnsemble announce(StoredEnsemble accepted, Desired desired, Observed observed, Decision.Act act) {
        EnsembleStatus before = lastReported(accepted);
        EnsembleStatus status = status(accepted, before, desired, observed, act);
        String step = act.step().identity();
        boolean again = step.equals(announcedSteps.get(accepted.id()));
        EnsembleStatus announced = again ? before.withMembers(status.members()) : status;
        write(accepted, announced, true);
        announcedSteps.put(accepted.id(), step);
        return accepted.with(announced);
    }

    /** A written status, and the decision that it shows. */
    record Report(EnsembleStatus status, Decision decision) {}

    /** Reports a decision to act, together with the outcome of its step. */
    Report report(StoredEnsemble accepted, Desired desired, Observed observed, Decision.Act act, Outcome outcome) {
        return outcome.accept(new Outcome.Visitor<>() {
            @Override
            public Report visit(Outcome.Applied applied) {
                EnsembleStatus status = status(accepted, lastReported(accepted), desired, observed, act);
                EnsembleStatus after = act.step().recordIn(status, observed);
                Events.ofStep(act.step()).forEach(event -> store.publish(accepted.id(), event));
                return new Report(writeUnblocked(accepted, after), act);
            }

            @Override
            public Report visit(Outcome.Blocked refusal) {
                Decision blocked = new Decision.Wait(refusal.gate(), refusal.reason(), Optional.empty());
                return new Report(report(accepted, desired, observed, blocked), blocked);
            }

            @Override
            public Report visit(Outcome.SanityTestFailed failure) {
                return report(accepted, desired, observed, act.step(), failure);
            }

            @Override
            public Report visit(Outcome.Stale stale) {
                return new Report(
                        writeUnblocked(accepted, status(accepted, lastReported(accepted), desired, observed, act)),
                        act);
            }
        });
    }

    /** Writes the status after a step that the platform did not block. */
    private EnsembleStatus writeUnblocked(StoredEnsemble accepted, EnsembleStatus status) {
        announcedSteps.remove(accepted.id());
        write(accepted, status, false);
        return status;
    }

    /** Reports a failed sanity test as a closed gate, and records when it first failed for these instances. */
    private Report report(
            StoredEnsemble accepted, Desired desired, Observed observed, Step test, Outcome.SanityTestFailed failure) {
        EnsembleStatus before = lastReported(accepted);
        FailedSanityTest failed = test.failure(
                        before, failure.half() == Outcome.Half.WRITER, failure.refused(), clock.instant())
                .orElseThrow();
        Decision decision = PossibleCause.addTo(
                FailingSanityTest.decision(desired, observed, failed, failure.reason(), clock.instant()), observed);
        EnsembleStatus status = status(accepted, before, desired, observed, decision);
        EnsembleStatus remembering = status.withMemory(status.memory().failing(failed));
        write(accepted, remembering, false);
        Events.ofDecision(before, decision).forEach(event -> store.publish(accepted.id(), event));
        return new Report(remembering, decision);
    }

    /**
     * Reports that a cycle failed. Writes at most once per {@linkplain #FAILURE_INTERVAL interval}, even if the reason
     * keeps changing.
     *
     * @param observed what the cycle observed before it failed, so that the failure does not hide a member that is down
     * @param repeated whether the previous cycle failed too; a single failure is not written, because the next cycle
     *     usually succeeds
     * @return the status, whether or not it could be written
     */
    EnsembleStatus fail(StoredEnsemble accepted, Optional<Observed> observed, Decision held, boolean repeated) {
        EnsembleStatus before = lastReported(accepted);
        Instant now = clock.instant();
        EnsembleStatus status = observed.map(
                        observation -> status(accepted, before, Desired.of(accepted), observation, held))
                .orElseGet(() -> StatusReport.unobserved(before, accepted.generation(), accepted.source(), held, now));
        boolean due = !now.isBefore(nextFailureReport.getOrDefault(accepted.id(), Instant.MIN));
        if (repeated && due) {
            try {
                if (write(accepted, status, false)) {
                    nextFailureReport.put(accepted.id(), now.plus(FAILURE_INTERVAL));
                    Events.ofDecision(before, held).forEach(event -> store.publish(accepted.id(), event));
                }
            } catch (RetryLaterException e) {
                // The write often fails for the same reason as the cycle. The health endpoints and the web UI still
                // show the status.
                return status;
            }
        }
        return status;
    }

    private EnsembleStatus status(
            StoredEnsemble accepted, EnsembleStatus before, Desired desired, Observed observed, Decision decision) {
        Instant now = clock.instant();
        Trends updated = trends.getOrDefault(accepted.id(), Trends.NONE).after(desired.spec(), observed, now);
        trends.put(accepted.id(), updated);
        return StatusReport.of(before, desired, observed, decision, accepted.source(), updated, now);
    }

    /** Writes the status unless it is unchanged, and returns whether it was written. */
    private boolean write(StoredEnsemble accepted, EnsembleStatus status, boolean zxidsMatter) {
        EnsembleStatus last = written.getOrDefault(accepted.id(), accepted.status());
        boolean unchanged = isSame(last, status, zxidsMatter)
                && (isSame(accepted.status(), status, zxidsMatter) || store.isPrunedFrom(accepted, last));
        if (!unchanged) {
            try {
                store.writeStatus(accepted.id(), last, status);
            } catch (WriteConflictException e) {
                // A different daemon has written the status. Base the next cycle on its version.
                written.remove(accepted.id());
                throw e;
            }
            written.put(accepted.id(), status);
            Events.ofConditions(last, status).forEach(event -> store.publish(accepted.id(), event));
        }
        return !unchanged;
    }

    private static boolean isSame(EnsembleStatus last, EnsembleStatus status, boolean zxidsMatter) {
        return zxidsMatter ? last.equals(status) : StatusReport.sameButForZxids(last, status);
    }
}
