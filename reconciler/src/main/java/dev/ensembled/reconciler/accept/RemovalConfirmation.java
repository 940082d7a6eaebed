package dev.ensembled.reconciler.accept;

import dev.ensembled.reconciler.accept.Change.AwaitRemoval;
import dev.ensembled.reconciler.accept.Change.Orphan;
import dev.ensembled.reconciler.accept.Change.Remove;
import dev.ensembled.reconciler.accept.RemovedEnsembles.Verdict;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.PendingRemoval;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Blocks risky removals until the user confirms them: when one commit removes several ensembles, or when the source has
 * changed. Orphaning counts as a removal, because an orphan is no longer restored from Git, its deletion policy applies
 * when its resource is deleted, and a different installation may take it over.
 *
 * <ul>
 *   <li>A pending removal stays bound to its commit, whatever is pushed later, until a file defines the ensemble again.
 *       Confirming one removal therefore never confirms a later one.
 *   <li>If a pending removal changes from orphaning to deleting, it is bound to the later commit. The user cannot
 *       confirm a deletion before the status announces it.
 *   <li>A later commit deletes an orphan only after a confirmation, because the status promised that it keeps running.
 *   <li>Otherwise, a commit that removes a single ensemble needs no confirmation, even while other removals are
 *       pending.
 * </ul>
 */
final class RemovalConfirmation {
    private final Commit commit;
    private final Map<EnsembleId, StoredEnsemble> storedById;
    private final int removedCount;

    /**
     * Counts the ensembles that the commit removes.
     *
     * @param verdicts the verdicts before the search for leftovers
     * @param leftovers the ensembles that are held because of leftovers; they still count, unless an earlier commit
     *     removed their definition
     */
    RemovalConfirmation(
            Commit commit,
            Map<EnsembleId, StoredEnsemble> storedById,
            Map<EnsembleId, Verdict> verdicts,
            Set<EnsembleId> leftovers) {
        this.commit = commit;
        this.storedById = storedById;
        this.removedCount = (int) verdicts.values().stream()
                .map(Verdict::change)
                .filter(change -> removes(change) && !waitsForAnotherCommit(before(change)))
                .filter(change -> !leftovers.contains(change.id()) || hasState(before(change), SourceState.Synced))
                .count();
    }

    /** Returns the verdict, or {@link AwaitRemoval} instead if it needs a confirmation. */
    Verdict requireConfirmation(Verdict verdict) {
        Change change = verdict.change();
        if (!removes(change)) {
            return verdict;
        }
        SourceStatus before = before(change);
        boolean otherSource = isOfOtherSource(before);
        PendingRemoval removal = removal(before, change instanceof Remove);
        boolean isConfirmed = storedById
                .get(change.id())
                .requests()
                .confirmedRemoval()
                .filter(removal.commit()::equals)
                .isPresent();
        boolean deletesOrphan = change instanceof Remove && hasState(before, SourceState.Orphaned);
        boolean needsConfirmation =
                hasState(before, SourceState.RemovalPending) || deletesOrphan || removedCount > 1 || otherSource;
        // A deletion may fail after its state was stored. The retry needs no new confirmation.
        boolean alreadyStarted = hasState(before, SourceState.Removed);
        return !needsConfirmation || isConfirmed || alreadyStarted
                ? verdict
                : Verdict.of(new AwaitRemoval(
                        change.id(),
                        before.with(
                                SourceState.RemovalPending.name(),
                                otherSource
                                        ? RemovalMessages.otherSource(change.id(), before, commit.origin(), removal)
                                        : RemovalMessages.several(change.id(), removal),
                                removal)));
    }

    private PendingRemoval removal(SourceStatus before, boolean deletes) {
        Optional<PendingRemoval> pending = Optional.ofNullable(before.removal());
        int ensembles = pending.map(PendingRemoval::ensembles).orElse(Math.max(1, removedCount));
        return pending.filter(waiting -> waiting.deletes() || !deletes)
                .map(waiting -> new PendingRemoval(waiting.commit(), ensembles, deletes))
                .orElseGet(() -> new PendingRemoval(commit.id(), ensembles, deletes));
    }

    private boolean removes(Change change) {
        return change instanceof Remove || (change instanceof Orphan && !SourceState.isReleased(before(change)));
    }

    /**
     * Removals that are pending for this same commit still count, because its other removals may not have been stored
     * yet.
     */
    private boolean waitsForAnotherCommit(SourceStatus before) {
        return hasState(before, SourceState.RemovalPending)
                && before.removal() != null
                && !commit.id().equals(before.removal().commit());
    }

    private boolean isOfOtherSource(SourceStatus before) {
        return before.origin() != null && !commit.origin().isOf(before);
    }

    private SourceStatus before(Change change) {
        return storedById.get(change.id()).source().orElseThrow();
    }

    private static boolean hasState(SourceStatus before, SourceState state) {
        return state.name().equals(before.state());
    }
}
