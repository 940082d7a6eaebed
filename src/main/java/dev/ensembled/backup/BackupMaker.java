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

/** Makes backups, and knows which ones there are. Thread-safe. */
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

    /** Returns what is known now; empty if the last report holds. Reads the list of the destination from time to time. */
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
            boolean moves = !before.destination().equals(spec.destination())
                    && before.status().running() == null;
            return moves
                    ? KnownBackups.reported(
                            spec.destination(), new BackupStatus(null, null, null, last.handledRequest()))
                    : before;
        });
        Instant time = clock.instant();
        KnownBackups reading = now.reading(time);
        if (now.isToBeRead(time) && known.replace(desired.id(), now, reading)) {
            jobs.read(() -> read(desired.id(), spec, reading));
        }
        return Optional.of(now).filter(KnownBackups::asked).map(KnownBackups::status);
    }

    /** Before the first reading no backup is made, so it is the time to remove what a process before this one left behind. */
    private void read(EnsembleId id, BackupSpec spec, KnownBackups begun) {
        try {
            if (!begun.asked()) {
                data.clean(id);
            }
            List<Backup> found =
                    catalog(id, spec).list().stream().map(BackupRecord::backup).toList();
            // A backup that was made meanwhile may not be in the list
            update(id, before -> before.hasSameBackups(begun) ? before.found(found) : before);
        } catch (IOException | RuntimeException e) {
            String reason = logged(id, "the list of the backups cannot be read", e);
            // Later on, the list of before holds, and a backup may well succeed
            update(id, before -> before.asked() ? before : before.failed(clock.instant(), reason));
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
            return new Outcome.Blocked(Gate.BACKUP, "no server serves whose data could be copied");
        }
        EnsembleId id = desired.id();
        KnownBackups before = known.get(id);
        Instant asked = clock.instant();
        known.computeIfPresent(id, (key, last) -> last.begun(asked, step.request()));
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
        String began = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        try {
            Catalog catalog = catalog(id, spec);
            Backup made = EvictedException.retrying(() -> {
                try (Copy copy = data.copy(desired, committed)) {
                    Backup begun = new Backup(
                            began,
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
            String reason = logged(id, "the backup failed", e);
            update(id, before -> before.failed(clock.instant(), reason));
        }
    }

    /** The rules of a bucket may protect backups from whoever has the key of the daemon, so that this is no failure of the backup. */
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

    private static String logged(EnsembleId id, String what, Throwable failure) {
        String reason = Objects.requireNonNullElseGet(failure.getMessage(), failure::toString);
        LogEntry.of(what).with(LogKey.ENSEMBLE, id).with(LogKey.REASON, reason).warn(LOG);
        return what + ": " + reason;
    }

    private void update(EnsembleId id, UnaryOperator<KnownBackups> change) {
        known.computeIfPresent(id, (key, before) -> change.apply(before));
        changed.accept(id);
    }
}
