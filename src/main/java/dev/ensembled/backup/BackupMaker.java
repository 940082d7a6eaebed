package dev.ensembled.backup;

import dev.ensembled.backup.destination.BackupRecord;
import dev.ensembled.backup.destination.Catalog;
import dev.ensembled.backup.destination.Destinations;
import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.rollout.decision.DataStep;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.spec.model.Backup;
import dev.ensembled.reconciler.spec.model.BackupSpec;
import dev.ensembled.reconciler.spec.model.BackupStatus;
import dev.ensembled.reconciler.spec.model.DataSettings;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.state.InMemoryState;
import dev.ensembled.reconciler.state.PerEnsemble;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jboss.logging.Logger;

/** Takes backups, and tracks which backups exist. Thread-safe. */
final class BackupMaker {
    private static final Logger LOG = Logger.getLogger(BackupMaker.class);

    private final Destinations destinations;
    private final EnsembleData data;
    private final Jobs jobs;
    private final Clock clock;
    private final Consumer<EnsembleId> changed;
    private final PerEnsemble<KnownBackups> known;

    BackupMaker(
            Destinations destinations,
            EnsembleData data,
            Jobs jobs,
            InMemoryState state,
            Clock clock,
            Consumer<EnsembleId> changed) {
        this.destinations = destinations;
        this.data = data;
        this.jobs = jobs;
        this.clock = clock;
        this.changed = changed;
        this.known = state.perEnsemble();
    }

    /**
     * Returns the current backup status; empty if the last reported one still applies. Periodically re-lists the
     * destination.
     */
    Optional<BackupStatus> status(Desired desired, EnsembleStatus reported) {
        BackupSpec spec = desired.spec().backup();
        if (spec == null) {
            known.remove(desired.id());
            return Optional.empty();
        }
        BackupStatus last = Objects.requireNonNullElse(reported.backup(), BackupStatus.NONE);
        KnownBackups now = known.compute(desired.id(), (id, before) -> {
            if (before == null) {
                return KnownBackups.reported(spec.destination(), last);
            }
            boolean destinationChanged = !before.destination().equals(spec.destination())
                    && before.status().running() == null;
            return destinationChanged
                    ? KnownBackups.reported(
                            spec.destination(), new BackupStatus(null, null, null, last.handledRequest()))
                    : before;
        });
        Instant time = clock.instant();
        KnownBackups reading = now.reading(time);
        if (now.needsRefresh(time) && known.replace(desired.id(), now, reading)) {
            jobs.read(() -> read(desired.id(), spec, reading));
        }
        return Optional.of(now).filter(KnownBackups::loaded).map(KnownBackups::status);
    }

    /**
     * Lists the backups. No backup runs before the first listing, so that is the time to clean up after the previous
     * daemon.
     */
    private void read(EnsembleId id, BackupSpec spec, KnownBackups begun) {
        try {
            if (!begun.loaded()) {
                data.clean(id);
            }
            List<Backup> found =
                    catalog(id, spec).list().stream().map(BackupRecord::backup).toList();
            // A backup that completed in the meantime may be missing from the list.
            update(id, before -> before.hasSameBackups(begun) ? before.found(found) : before);
        } catch (IOException | RuntimeException e) {
            String reason = logFailure(id, "the list of the backups cannot be read", e);
            // Only a failed first listing is reported. Later, the previous list stays valid, and backups may still
            // succeed.
            update(id, before -> before.loaded() ? before : before.failed(clock.instant(), reason));
        }
    }

    Outcome begin(Desired desired, Observed observed, DataStep.BackUp step) {
        Optional<Membership> committed =
                Membership.newest(observed.members().stream().map(Member::server));
        Optional<String> version = observed.members().stream()
                .flatMap(member -> member.server().serving().stream())
                .map(Server.Serving::version)
                .findFirst();
        if (committed.isEmpty() || version.isEmpty()) {
            return new Outcome.Blocked(Gate.BACKUP, "no server is serving, so the data cannot be copied");
        }
        EnsembleId id = desired.id();
        KnownBackups before = known.get(id);
        Instant startedAt = clock.instant();
        known.computeIfPresent(id, (key, last) -> last.begun(startedAt, step.request()));
        if (jobs.tryBackUp(() -> backUp(desired, committed.get(), version.get(), step))) {
            changed.accept(id);
            return new Outcome.Applied();
        }
        known.computeIfPresent(id, (key, last) -> before);
        return new Outcome.Blocked(Gate.BACKUP, "the backups of other ensembles are being made");
    }

    private void backUp(Desired desired, Membership committed, String version, DataStep.BackUp step)
            throws InterruptedException {
        EnsembleId id = desired.id();
        BackupSpec spec = desired.spec().backup();
        String startTime = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        try {
            Catalog catalog = catalog(id, spec);
            Backup made = EvictedException.retrying(() -> {
                try (Copy copy = data.copy(desired, committed)) {
                    Backup begun = new Backup(
                            startTime,
                            null,
                            copy.result().znodes(),
                            null,
                            null,
                            version,
                            step.upgrade().orElse(null),
                            step.rollback().orElse(null),
                            step.stop().orElse(null));
                    return catalog.add(begun, copy, DataSettings.of(desired.spec()));
                }
            });
            LogEntry.of("backup made")
                    .with(LogKey.ENSEMBLE, id)
                    .with(LogKey.WHAT, made.time())
                    .info(LOG);
            update(id, before -> before.made(made));
            prune(id, spec, catalog);
        } catch (IOException | RuntimeException | Error e) {
            String reason = logFailure(id, "the backup failed", e);
            update(id, before -> before.failed(clock.instant(), reason));
        }
    }

    /**
     * A failure here does not fail the backup: a bucket policy may deliberately stop the daemon from deleting backups.
     */
    private void prune(EnsembleId id, BackupSpec spec, Catalog catalog) {
        try {
            List<Backup> kept = catalog.prune(spec);
            update(id, before -> before.found(kept));
        } catch (IOException | RuntimeException e) {
            LogEntry.of("old backups not deleted")
                    .with(LogKey.ENSEMBLE, id)
                    .with(LogKey.REASON, e)
                    .warn(LOG);
        }
    }

    private Catalog catalog(EnsembleId id, BackupSpec spec) throws IOException {
        return new Catalog(destinations.named(spec.destination()), id, clock);
    }

    private static String logFailure(EnsembleId id, String what, Throwable failure) {
        String reason = Objects.requireNonNullElseGet(failure.getMessage(), failure::toString);
        LogEntry.of(what).with(LogKey.ENSEMBLE, id).with(LogKey.REASON, reason).warn(LOG);
        return what + ": " + reason;
    }

    private void update(EnsembleId id, UnaryOperator<KnownBackups> change) {
        known.computeIfPresent(id, (key, before) -> change.apply(before));
        changed.accept(id);
    }
}
