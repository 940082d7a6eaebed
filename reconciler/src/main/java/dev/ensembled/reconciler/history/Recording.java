package dev.ensembled.reconciler.history;

import dev.ensembled.reconciler.history.RecordedCycle.Held;
import dev.ensembled.reconciler.history.RecordedCycle.Taken;
import dev.ensembled.reconciler.observed.Revision;
import dev.ensembled.reconciler.rollout.decision.StepKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Computes the history after one more cycle, by the rules of {@link History#after}. */
final class Recording {
    private final RecordedCycle cycle;
    private final List<RecordedCommit> commits;

    private Recording(History before, RecordedCycle cycle) {
        this.cycle = cycle;
        this.commits = new ArrayList<>(before.commits());
    }

    static History after(History before, RecordedCycle cycle) {
        Recording recording = new Recording(before, cycle);
        recording.endSteps(step -> step.observed(cycle.observed(), cycle.now()));
        recording.record();
        History after = new History(recording.commits);
        return after.equals(before) ? before : withinLimits(recording.commits);
    }

    /** Drops the oldest commits or entries until the history is within its limits. */
    private static History withinLimits(List<RecordedCommit> commits) {
        while (exceedsLimits(commits)) {
            if (commits.size() > 1) {
                commits.remove(0);
            } else {
                commits.set(0, commits.get(0).withoutOldest());
            }
        }
        return new History(commits);
    }

    private static boolean exceedsLimits(List<RecordedCommit> commits) {
        return commits.size() > History.MAX_COMMITS
                || commits.stream().mapToInt(RecordedCommit::entries).sum() > History.MAX_ENTRIES
                || HistoryText.bytes(new History(commits)) > History.MAX_BYTES;
    }

    private void record() {
        Optional<Held> held = cycle.held().filter(Held::isRecorded);
        boolean nothingKnown = commits.isEmpty() && cycle.taken().isEmpty() && held.isEmpty();
        if (nothingKnown) {
            return;
        }
        if (commits.isEmpty() || !newest().isOf(cycle)) {
            changeNewest(commit -> commit.released(cycle.now()));
            commits.add(RecordedCommit.begun(cycle.commit(), cycle.generation(), begun(), cycle.changes()));
        }
        cycle.taken().ifPresent(this::recordStep);
        held.ifPresent(this::recordHold);
        if (cycle.done()) {
            // The pod of a removed member may take a while to terminate.
            endSteps(step -> step.superseded(cycle.now()));
            changeNewest(commit -> commit.done() == null ? commit.withRevision(revision()) : commit);
            changeNewest(commit -> commit.doneAt(cycle.now()).released(cycle.now()));
        }
    }

    private void recordStep(Taken taken) {
        changeNewest(commit -> commit.released(taken.began()));
        if (taken.step().kind() == StepKind.RunningSanityTest) {
            return;
        }
        RecordedStep step = RecordedStep.of(taken, cycle.observed());
        if (taken.step().kind().restartsMember()) {
            endSteps(before -> before.supersededBy(step));
            changeNewest(commit -> commit.withRevision(revision()));
        }
        if (taken.step().kind() == StepKind.BackingUp) {
            // Keep only the latest backup. The status lists them all, and here they would crowd out the rollouts.
            changeNewest(commit -> commit.withSteps(commit.steps().stream()
                    .filter(before -> !before.kind().equals(step.kind()))
                    .toList()));
        }
        changeNewest(commit -> commit.plus(step));
    }

    private void recordHold(Held held) {
        RecordedHold hold = new RecordedHold(
                held.gate().toString(), RecordedStep.text(held.reason()), held.stalled(), cycle.now(), null);
        changeNewest(commit -> commit.heldBy(hold));
    }

    private Instant begun() {
        return cycle.taken().map(Taken::began).orElse(cycle.now());
    }

    private Optional<String> revision() {
        return cycle.observed().target().map(Revision::id);
    }

    private RecordedCommit newest() {
        return commits.get(commits.size() - 1);
    }

    private void changeNewest(UnaryOperator<RecordedCommit> change) {
        if (!commits.isEmpty()) {
            commits.set(commits.size() - 1, change.apply(newest()));
        }
    }

    private void endSteps(UnaryOperator<RecordedStep> change) {
        commits.replaceAll(
                commit -> commit.withSteps(commit.steps().stream().map(change).toList()));
    }
}
