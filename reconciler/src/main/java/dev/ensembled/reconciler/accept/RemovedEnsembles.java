package dev.ensembled.reconciler.accept;

import dev.ensembled.reconciler.accept.Change.Hold;
import dev.ensembled.reconciler.accept.Change.Orphan;
import dev.ensembled.reconciler.accept.Change.Remove;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleSpec.DeletionPolicy;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.spec.read.ParsedCommit;
import dev.ensembled.reconciler.spec.read.ParsedCommit.Found;
import dev.ensembled.reconciler.spec.validation.Violation;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides what happens to an ensemble that no valid file defines. The first matching rule wins:
 *
 * <ol>
 *   <li>nothing, if it did not come from a Git source, or belongs to a different source or installation;
 *   <li>held, if its source is no longer configured, and this source may manage its namespace;
 *   <li>held, if a rejected document names it, or its file is invalid or unreadable;
 *   <li>orphaned, if it came from a different source;
 *   <li>held, if its file exists and has content, but defines no ensemble;
 *   <li>held, if its file names no namespace and now resolves to a different one;
 *   <li>held, if its spec says {@code deletionPolicy: Delete} and the commit renames it;
 *   <li>orphaned, if its spec does not say {@code deletionPolicy: Delete}, or if there is a {@link #reasonNotToRemove
 *       reason not to remove it};
 *   <li>removed, but {@link #postponed not before} all other sources have been read.
 * </ol>
 */
final class RemovedEnsembles {
    private final Commit commit;
    private final ParsedCommit parsed;
    private final Map<EnsembleId, Found> found;
    private final Map<EnsembleId, StoredEnsemble> storedById;

    /**
     * The decision about one ensemble.
     *
     * @param because the commit-level validation error that caused the verdict, if the file itself has none
     * @param renamed the replacement ensemble, which is not accepted either
     */
    record Verdict(Change change, Optional<Violation> because, Optional<EnsembleId> renamed) {
        static Verdict of(Change change) {
            return new Verdict(change, Optional.empty(), Optional.empty());
        }

        private static Verdict held(EnsembleId id, SourceStatus before, Violation why) {
            return new Verdict(
                    new Hold(id, before.with(SourceState.Held.name(), SourceMessages.held(why))),
                    Optional.of(why),
                    Optional.empty());
        }

        /** Returns a verdict that holds the ensemble instead. */
        Verdict held(Violation why) {
            return held(change.id(), change.source(), why);
        }

        private Verdict renamed(EnsembleId other) {
            return new Verdict(change, because, Optional.of(other));
        }
    }

    RemovedEnsembles(
            Commit commit,
            ParsedCommit parsed,
            Map<EnsembleId, Found> found,
            Map<EnsembleId, StoredEnsemble> storedById) {
        this.commit = commit;
        this.parsed = parsed;
        this.found = found;
        this.storedById = storedById;
    }

    Optional<Verdict> of(StoredEnsemble stored) {
        return stored.source()
                .filter(before -> !commit.origin().isFromDifferentSource(before))
                .flatMap(before -> commit.origin().isReleased(before)
                        ? released(stored, before)
                        : Optional.of(verdict(stored, before)));
    }

    /**
     * Handles an ensemble whose source is no longer configured. All sources reach the same verdict, so their order does
     * not matter.
     */
    private Optional<Verdict> released(StoredEnsemble stored, SourceStatus before) {
        return commit.context().mayTouch(stored.id())
                        && !SourceState.Orphaned.name().equals(before.state())
                ? Optional.of(hold(stored, before, SourceMessages.released(stored.id(), before)))
                : Optional.empty();
    }

    private Verdict verdict(StoredEnsemble stored, SourceStatus before) {
        boolean otherSource = before.origin() != null && !commit.origin().isOf(before);
        if (parsed.invalid().contains(stored.id())
                || (!otherSource && parsed.invalidPaths().contains(before.path()))) {
            return hold(stored, before, SourceMessages.held(parsed, before.path()));
        }
        if (otherSource) {
            return orphan(stored, before, SourceMessages.otherSource(stored.id(), before, commit.origin()));
        }
        if (commit.isUnread(before.path())) {
            return hold(stored, before, SourceMessages.hidden(before.path()));
        }
        return noEnsemble(stored, before)
                .or(() -> otherNamespace(stored, before))
                .or(() -> renamed(stored, before))
                .orElseGet(() -> noLongerDefined(stored, before));
    }

    /**
     * Holds the ensemble if its file has content but defines no ensemble: for example a Git LFS pointer, encrypted
     * text, a template or a list.
     */
    private Optional<Verdict> noEnsemble(StoredEnsemble stored, SourceStatus before) {
        String path = before.path();
        boolean hasContent = parsed.files().getOrDefault(path, false);
        boolean defines = parsed.ensembles().stream()
                .anyMatch(candidate -> candidate.path().equals(path));
        return hasContent && !defines
                ? Optional.of(Verdict.held(
                        stored.id(), before, new Violation(path, 1, 1, "", SourceMessages.noEnsemble(stored.id()))))
                : Optional.empty();
    }

    /**
     * Holds the ensemble if the installation's default namespace has changed. Nobody intended to replace the ensemble
     * with an empty one, and no plan would have shown it.
     */
    private Optional<Verdict> otherNamespace(StoredEnsemble stored, SourceStatus before) {
        if (SourceState.isReleased(before)) {
            return Optional.empty();
        }
        return found.values().stream()
                .filter(Found::inDefaultNamespace)
                .filter(candidate -> candidate.path().equals(before.path())
                        && candidate.id().name().equals(stored.id().name()))
                .filter(candidate -> isNew(candidate.id()))
                .findFirst()
                .map(candidate -> replaced(
                        stored, before, candidate, SourceMessages.otherNamespace(stored.id(), candidate.id())));
    }

    private Optional<Verdict> renamed(StoredEnsemble stored, SourceStatus before) {
        boolean alreadyStarted = SourceState.Removed.name().equals(before.state());
        if (alreadyStarted || stored.spec().deletionPolicy() != DeletionPolicy.Delete) {
            return Optional.empty();
        }
        return found.values().stream()
                .filter(candidate -> candidate.path().equals(before.path())
                        || candidate.id().name().equals(stored.id().name()))
                .filter(candidate -> isNew(candidate.id()))
                .findFirst()
                .map(candidate -> replaced(
                        stored, before, candidate, SourceMessages.renamed(stored.id(), before.path(), candidate.id())));
    }

    /** Holds the ensemble, and rejects its replacement. */
    private static Verdict replaced(StoredEnsemble stored, SourceStatus before, Found replacement, String why) {
        return Verdict.held(stored.id(), before, new Violation(replacement.path(), 1, 1, "metadata", why))
                .renamed(replacement.id());
    }

    private boolean isNew(EnsembleId id) {
        return Optional.ofNullable(storedById.get(id))
                .flatMap(StoredEnsemble::source)
                .filter(source -> commit.origin().isOf(source) && !SourceState.isReleased(source))
                .isEmpty();
    }

    private Verdict noLongerDefined(StoredEnsemble stored, SourceStatus before) {
        String path = before.path();
        if (stored.spec().deletionPolicy() == DeletionPolicy.Orphan) {
            return orphan(stored, before, SourceMessages.noLongerDefined(stored.id(), path));
        }
        if (SourceState.isReleased(before) && !unreadSources().isEmpty()) {
            // An orphan that is running now must still be running once all sources have been read.
            return Verdict.of(new Hold(stored.id(), before));
        }
        return reasonNotToRemove(stored, before)
                .map(why -> orphan(stored, before, SourceMessages.notRemoved(stored.id(), path, why)))
                .orElseGet(() -> Verdict.of(new Remove(
                        stored.id(),
                        before.with(SourceState.Removed.name(), SourceMessages.removed(stored.id(), path)))));
    }

    /**
     * Postpones a deletion until all other sources have been read, because one of them may define the ensemble. Call
     * this after counting the commit's removals; otherwise they would pass one by one, without a confirmation.
     */
    Verdict postponed(Verdict verdict) {
        Set<String> unread = unreadSources();
        if (unread.isEmpty() || !(verdict.change() instanceof Remove removal)) {
            return verdict;
        }
        StoredEnsemble stored = storedById.get(removal.id());
        SourceStatus before = stored.source().orElseThrow();
        // A confirmation is valid only while the status names its removal, so keep the status.
        return SourceState.RemovalPending.name().equals(before.state())
                ? Verdict.of(new Hold(stored.id(), before))
                : hold(stored, before, SourceMessages.unread(stored.id(), before.path(), unread));
    }

    private Set<String> unreadSources() {
        Set<String> unread = new TreeSet<>(commit.origin().others().keySet());
        unread.removeAll(commit.context().read());
        return unread;
    }

    /**
     * Returns why an ensemble with {@code deletionPolicy: Delete} is kept although no file defines it; empty if it may
     * be removed. A removal cannot be undone, so both the spec and the repository must ask for it beyond doubt.
     */
    private Optional<String> reasonNotToRemove(StoredEnsemble stored, SourceStatus before) {
        if (stored.edited()) {
            return Optional.of("its resource was edited, so its deletion policy may differ from the one in Git");
        }
        if (before.origin() == null) {
            return Optional.of(
                    "its status records no source, since an older version of ensembled accepted it, so it may not come from "
                            + commit.origin().source());
        }
        if (!commit.context().mayTouch(stored.id())) {
            return Optional.of("the source " + commit.origin().name() + " may not touch the namespace "
                    + stored.id().namespace());
        }
        Optional<Definition> elsewhere = commit.context().elsewhere(stored.id());
        if (elsewhere.isPresent()) {
            return Optional.of("another source defines it (" + elsewhere.get() + ")");
        }
        if (!parsed.files().getOrDefault(before.path(), true)) {
            return Optional.of("the file is empty, and still in the repository");
        }
        if (parsed.ensembles().isEmpty()) {
            return Optional.of("the commit defines no valid ensemble");
        }
        if (!parsed.invalidPaths().isEmpty()) {
            return Optional.of("a file with validation errors may define it ("
                    + SourceMessages.some(parsed.invalidPaths()) + "); fix the errors first");
        }
        return Optional.empty();
    }

    private static Verdict hold(StoredEnsemble stored, SourceStatus before, String why) {
        return Verdict.of(new Hold(stored.id(), before.with(SourceState.Held.name(), why)));
    }

    /** Keeps the commit and path of the last good spec, because that spec is still enforced. */
    private static Verdict orphan(StoredEnsemble stored, SourceStatus before, String why) {
        return Verdict.of(new Orphan(stored.id(), before.with(SourceState.Orphaned.name(), why)));
    }
}
