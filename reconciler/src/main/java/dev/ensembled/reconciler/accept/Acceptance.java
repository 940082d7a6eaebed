package dev.ensembled.reconciler.accept;

import dev.ensembled.reconciler.accept.Change.Accept;
import dev.ensembled.reconciler.accept.Change.Remove;
import dev.ensembled.reconciler.accept.RemovedEnsembles.Verdict;
import dev.ensembled.reconciler.spec.model.DataSettings;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.spec.read.Leftover;
import dev.ensembled.reconciler.spec.read.ParsedCommit;
import dev.ensembled.reconciler.spec.read.ParsedCommit.Found;
import dev.ensembled.reconciler.spec.validation.Violation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides what a commit changes, without side effects. Each instance handles one commit.
 *
 * <ol>
 *   <li>An ensemble that belongs to a different source or installation is left alone. If this source defines it too,
 *       that is a validation error until the ensemble is handed over (see {@link Origin}).
 *   <li>An ensemble that several sources define is held by the source that accepted it. If it is new, no source accepts
 *       it.
 *   <li>An ensemble is held if its new spec drops a setting that its data needs.
 *   <li>A stored ensemble is held if any rejected document names it.
 *   <li>An ensemble that a file defines is accepted if its spec, path or source has changed, if it was held or
 *       orphaned, or if the stored resource was edited. The recorded commit is the last one that changed the spec or
 *       its path, so an unrelated push causes no write.
 *   <li>An ensemble that no file defines is left alone unless it came from a Git source. In that case {@link
 *       RemovedEnsembles} decides.
 *   <li>Before an ensemble is removed, the whole commit is searched for leftovers of its definition. If there are any,
 *       it is held instead.
 *   <li>A removal needs a confirmation if the commit removes several ensembles, or if the source has changed (see
 *       {@link RemovalConfirmation}).
 * </ol>
 */
public final class Acceptance {
    private final Commit commit;
    private final ParsedCommit parsed;
    private final Map<EnsembleId, StoredEnsemble> storedById = new TreeMap<>();
    private final Map<EnsembleId, Found> found = new TreeMap<>();
    private final List<Violation> violations = new ArrayList<>();
    private boolean contested;

    private Acceptance(Commit commit, ParsedCommit parsed, Collection<StoredEnsemble> stored) {
        this.commit = commit;
        this.parsed = parsed;
        stored.forEach(ensemble -> storedById.put(ensemble.id(), ensemble));
        parsed.ensembles().forEach(ensemble -> found.putIfAbsent(ensemble.id(), ensemble));
        parsed.invalid().forEach(found::remove);
    }

    public static AcceptanceResult decide(
            Commit commit, ParsedCommit parsed, Collection<StoredEnsemble> stored, Leftovers leftovers) {
        return new Acceptance(commit, parsed, stored).decide(leftovers);
    }

    private AcceptanceResult decide(Leftovers leftovers) {
        RemovedEnsembles undefined = new RemovedEnsembles(commit, parsed, found, storedById);
        Map<EnsembleId, Verdict> verdicts = new TreeMap<>();
        storedById.forEach((id, ensemble) -> {
            if (!found.containsKey(id)) {
                undefined.of(ensemble).ifPresent(verdict -> verdicts.put(id, verdict));
            }
        });
        List<Leftover> removed = verdicts.values().stream()
                .filter(verdict -> verdict.change() instanceof Remove)
                .map(verdict -> new Leftover(
                        verdict.change().id(), verdict.change().source().path()))
                .toList();
        Map<EnsembleId, Violation> withLeftovers = removed.isEmpty() ? Map.of() : leftovers.find(removed);
        RemovalConfirmation confirmation =
                new RemovalConfirmation(commit, storedById, verdicts, withLeftovers.keySet());
        withLeftovers.forEach((id, why) -> verdicts.computeIfPresent(id, (unused, verdict) -> verdict.held(why)));
        verdicts.replaceAll((id, verdict) -> undefined.postponed(confirmation.requireConfirmation(verdict)));
        return toResult(verdicts.values());
    }

    private AcceptanceResult toResult(Collection<Verdict> verdicts) {
        verdicts.forEach(verdict -> {
            verdict.because().ifPresent(violations::add);
            verdict.renamed().ifPresent(found::remove);
        });
        List<Change> changes = new ArrayList<>();
        found.forEach((id, file) ->
                accepted(file, Optional.ofNullable(storedById.get(id))).ifPresent(changes::add));
        verdicts.stream().map(Verdict::change).filter(this::differsFromStored).forEach(changes::add);
        changes.sort(Comparator.<Change, Boolean>comparing(change -> change instanceof Remove)
                .thenComparing(Change::id));
        return new AcceptanceResult(
                changes, violations.stream().distinct().sorted().toList(), contested);
    }

    private boolean differsFromStored(Change change) {
        return change instanceof Remove
                || !storedById
                        .get(change.id())
                        .source()
                        .filter(change.source()::equals)
                        .isPresent();
    }

    private Optional<Change> accepted(Found file, Optional<StoredEnsemble> stored) {
        Optional<SourceStatus> before = stored.flatMap(StoredEnsemble::source);
        if (before.filter(this::isTaken).isPresent()) {
            contested = true;
            violations.add(new Violation(
                    file.path(),
                    1,
                    1,
                    "metadata.name",
                    SourceMessages.ofAnother(file.id(), before.get(), commit.origin())));
            return Optional.empty();
        }
        Optional<Definition> elsewhere = commit.context().elsewhere(file.id()).filter(Definition::valid);
        if (elsewhere.isPresent()) {
            return contended(file, before, elsewhere.get());
        }
        Optional<String> removedSetting = stored.filter(ensemble -> !ensemble.edited())
                .flatMap(ensemble -> DataSettings.removed(
                        DataSettings.of(ensemble.spec()), file.resource().getSpec()));
        if (removedSetting.isPresent()) {
            return held(
                    file,
                    before,
                    "spec.config." + removedSetting.get(),
                    SourceMessages.neededByData(removedSetting.get()));
        }
        boolean sameSource = before.filter(commit.origin()::isOf).isPresent();
        boolean sameSpec = stored.isPresent()
                && stored.get().spec().equals(file.resource().getSpec())
                && before.isPresent()
                && file.path().equals(before.get().path());
        SourceStatus after = new SourceStatus(
                sameSpec ? before.get().commit() : commit.id(),
                file.path(),
                SourceState.Synced.name(),
                null,
                commit.origin().source(),
                sameSource && !commit.origin().isOfInstallation(before.get())
                        ? before.get().installation()
                        : commit.origin().owner());
        if (sameSpec && !stored.get().edited() && before.get().equals(after)) {
            return Optional.empty();
        }
        return Optional.of(new Accept(file.resource(), after));
    }

    /**
     * Handles an ensemble that a second source also defines. The last good spec from the source that accepted it stays
     * in force.
     */
    private Optional<Change> contended(Found file, Optional<SourceStatus> before, Definition elsewhere) {
        return held(
                file,
                before,
                "metadata.name",
                SourceMessages.contended(
                        file,
                        commit.origin(),
                        elsewhere,
                        before.filter(this::isOwnedByUs).isPresent()));
    }

    private Optional<Change> held(Found file, Optional<SourceStatus> before, String field, String message) {
        Violation why = new Violation(file.path(), 1, 1, field, message);
        violations.add(why);
        return before.filter(this::isOwnedByUs)
                .map(source -> source.with(SourceState.Held.name(), SourceMessages.held(why)))
                .filter(held -> !before.get().equals(held))
                .map(held -> new Change.Hold(file.id(), held));
    }

    private boolean isOwnedByUs(SourceStatus before) {
        return !commit.origin().isFromDifferentSource(before)
                && !commit.origin().isReleased(before)
                && !SourceState.Orphaned.name().equals(before.state());
    }

    /** Whether another source or installation accepted the ensemble and has not released it as orphaned. */
    private boolean isTaken(SourceStatus before) {
        return commit.origin().isFromDifferentSource(before) && !SourceState.isReleased(before);
    }
}
