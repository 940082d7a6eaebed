package dev.ensembled.backup;

import dev.ensembled.backup.EvictedException.Work;
import dev.ensembled.backup.destination.BackupRecord;
import dev.ensembled.backup.destination.Catalog;
import dev.ensembled.backup.destination.Destinations;
import dev.ensembled.backup.destination.VerifiedStream;
import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Backups.Filling;
import dev.ensembled.reconciler.observed.Backups.Filling.State;
import dev.ensembled.reconciler.rollout.change.Release;
import dev.ensembled.reconciler.rollout.decision.DataStep;
import dev.ensembled.reconciler.rollout.decision.Epochs;
import dev.ensembled.reconciler.rollout.situation.Versions;
import dev.ensembled.reconciler.spec.model.DataSettings;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleSpec;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Memory;
import dev.ensembled.reconciler.spec.model.Recovery;
import dev.ensembled.reconciler.spec.model.RestoreSource;
import dev.ensembled.reconciler.spec.model.RestoreSpec;
import dev.ensembled.reconciler.state.InMemoryState;
import dev.ensembled.reconciler.state.PerEnsemble;
import dev.ensembled.zookeeper.SessionlessSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Puts backups on the volumes of servers. A restore that failed is tried again, after a minute at first; at once if the spec changes, or a person
 * asks again. Thread-safe.
 */
final class BackupRestorer {
    private static final Logger LOG = Logger.getLogger(BackupRestorer.class);
    private static final Duration FIRST_PAUSE = Duration.ofMinutes(1);
    private static final int MOST_DOUBLINGS = 4;

    private final Destinations destinations;
    private final EnsembleData data;
    private final Jobs jobs;
    private final Clock clock;
    private final Consumer<EnsembleId> changed;
    private final PerEnsemble<Begun> begun;
    private final PerEnsemble<Cleanup> cleanups;
    private final PerEnsemble<Check> lastCheck;

    /** The last attempt to remove what a cancelled restore left behind. */
    private enum Cleanup {
        BEGUN,
        FAILED
    }

    /** For what a restore was begun: a change of the spec or another request may remove what made it fail, and more can be checked once a rollback has stopped the servers. */
    private record Cause(long generation, String request, boolean stopsServers) {
        static Cause of(Desired desired, EnsembleStatus reported) {
            Memory memory = reported.memory();
            boolean stopsServers =
                    memory.rollingBack().isPresent() && memory.restoreSource().isPresent();
            return new Cause(desired.generation(), memory.handledRestore(), stopsServers);
        }
    }

    /**
     * A restore of this process, and how it stands since then.
     *
     * @param failures in a row
     */
    private record Begun(RestoreSource from, Cause cause, Filling filling, Instant since, int failures) {
        Instant retryAt() {
            return since.plus(FIRST_PAUSE.multipliedBy(1L << Math.min(MOST_DOUBLINGS, Math.max(1, failures) - 1)));
        }
    }

    BackupRestorer(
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
        this.begun = state.perEnsemble(jobs::endRestore);
        this.cleanups = state.perEnsemble();
        this.lastCheck = state.perEnsemble();
    }

    Filling state(Desired desired, EnsembleStatus reported) {
        RestoreSource wanted = reported.memory().wantedData().orElse(null);
        if (wanted == null && begun.remove(desired.id()) != null) {
            // It goes on if somebody has deleted the resource meanwhile, which exists again without this memory
            jobs.endRestore(desired.id());
        }
        cleanAfterCancellation(desired.id(), reported);
        return Optional.ofNullable(begun.get(desired.id()))
                .filter(last -> last.from().equals(wanted) && !isToBeRepeated(last, Cause.of(desired, reported)))
                .map(Begun::filling)
                .orElse(Filling.NOT_BEGUN);
    }

    /** A daemon that was killed during the check has left its pods on the volumes, and no later attempt removes them. */
    private void cleanAfterCancellation(EnsembleId id, EnsembleStatus reported) {
        Memory memory = reported.memory();
        boolean mayBeCancelled =
                memory.handledRestore() != null && memory.restoreSource().isEmpty();
        if (!mayBeCancelled) {
            return;
        }
        Cleanup last = cleanups.put(id, Cleanup.BEGUN);
        if (last != Cleanup.BEGUN) {
            jobs.read(() -> clean(id, last == Cleanup.FAILED));
        }
    }

    /** After a failure, the next cycle retries. Only the first failure is logged. */
    private void clean(EnsembleId id, boolean isRetry) {
        try {
            data.clean(id);
        } catch (IOException e) {
            cleanups.put(id, Cleanup.FAILED);
            if (!isRetry) {
                LogEntry.of("pods of a restore not removed, retrying")
                        .with(LogKey.ENSEMBLE, id)
                        .with(LogKey.REASON, e.getMessage())
                        .warn(LOG);
            }
        }
    }

    private boolean isToBeRepeated(Begun last, Cause now) {
        return switch (last.filling().state()) {
            case FAILED ->
                !last.retryAt().isAfter(clock.instant()) || !last.cause().equals(now);
            case CHECKED -> !last.cause().equals(now);
            case NOT_BEGUN, RUNNING, DONE -> false;
        };
    }

    void begin(Desired desired, EnsembleStatus reported, DataStep.CheckBackup step) {
        begin(desired, reported, step.from(), name(step.from()) + " is being checked", () -> {
            boolean keepsTemplate = reported.memory().rollingBack().isPresent() && reported.isTrue(Release.PENDING);
            return withData(desired, step.from(), keepsTemplate, found -> {
                requireEpoch(Epochs.next(reported), found);
                lastCheck.put(desired.id(), Check.of(found));
                if (!step.servers().isEmpty()) {
                    data.requireVolumes(desired, step.servers());
                }
                return new Filling(State.CHECKED, "");
            });
        });
    }

    void begin(Desired desired, EnsembleStatus reported, DataStep.FillVolumes step) {
        Work<Filling> work = () -> withData(desired, step.from(), false, found -> fill(desired, step, found));
        begin(desired, reported, step.from(), name(step.from()) + " is being put on the volumes", work);
    }

    private static String name(RestoreSource from) {
        return from instanceof Recovery recovery ? "the data of member " + recovery.source() : "the backup";
    }

    private void begin(Desired desired, EnsembleStatus reported, RestoreSource from, String what, Work<Filling> work) {
        EnsembleId id = desired.id();
        int failures = Optional.ofNullable(begun.get(id))
                .filter(last -> last.from().equals(from) && last.filling().state() != State.CHECKED)
                .map(Begun::failures)
                .orElse(0);
        Filling running = new Filling(State.RUNNING, what);
        Cause cause = Cause.of(desired, reported);
        Begun run = new Begun(from, cause, running, clock.instant(), failures);
        begun.put(id, run);
        changed.accept(id);
        jobs.restore(id, () -> {
            Filling ended = ended(desired, from, work);
            // Not if the next restore has begun meanwhile
            begun.replace(id, run, new Begun(from, cause, ended, clock.instant(), failures + 1));
            changed.accept(id);
        });
    }

    private Filling ended(Desired desired, RestoreSource from, Work<Filling> work) throws InterruptedException {
        try {
            return EvictedException.retrying(work);
        } catch (IOException | RuntimeException | Error e) {
            String reason = Objects.requireNonNullElseGet(e.getMessage(), e::toString);
            LogEntry.of("backup not restored")
                    .with(LogKey.ENSEMBLE, desired.id())
                    .with(LogKey.REASON, reason)
                    .warn(LOG);
            return new Filling(State.FAILED, name(from) + " cannot be restored: " + reason);
        }
    }

    private Filling fill(Desired desired, DataStep.FillVolumes step, Found found)
            throws IOException, InterruptedException {
        long epoch = requireEpoch(step.epoch(), found);
        // A check reads the whole file twice, while the ensemble is down, so the last one holds for one attempt.
        Check check = lastCheck.remove(desired.id());
        if (check == null || !check.sha256().equals(found.sha256())) {
            check = Check.of(found);
        }
        Snapshot snapshot = new WithoutSessions(found.stored(), check.bytes());
        data.fill(desired, step.servers(), step.membership(), epoch, snapshot);
        LogEntry.of("volumes filled with a backup")
                .with(LogKey.ENSEMBLE, desired.id())
                .with(LogKey.WHAT, found.name())
                .info(LOG);
        return new Filling(State.DONE, "", epoch);
    }

    /** Returns the epoch with which the servers start from this data. */
    private static long requireEpoch(long planned, Found found) throws IOException {
        Optional<String> overflow = Epochs.overflow(planned, found.stored().zxid());
        if (overflow.isPresent()) {
            throw new IOException(overflow.get());
        }
        return Epochs.forData(planned, found.stored().zxid());
    }

    /** Data from which the servers of the spec can start, unless it is damaged. */
    private record Found(String name, String sha256, Snapshot stored) {}

    private interface Use {
        Filling apply(Found found) throws IOException, InterruptedException;
    }

    /** @param keepsTemplate whether the servers come back with an older pod template than that of the spec */
    private Filling withData(Desired desired, RestoreSource from, boolean keepsTemplate, Use use)
            throws IOException, InterruptedException {
        if (from instanceof Recovery recovery) {
            try (Copy copy = data.copyOfVolumes(desired, recovery.source())) {
                String name = "member " + recovery.source() + " at zxid 0x" + copy.zxid();
                return use.apply(new Found(name, copy.result().sha256(), copy));
            }
        }
        return withBackup(desired, (RestoreSpec) from, keepsTemplate, use);
    }

    private Filling withBackup(Desired desired, RestoreSpec from, boolean keepsTemplate, Use use)
            throws IOException, InterruptedException {
        EnsembleId id = from.ensemble() == null ? desired.id() : EnsembleId.of(from.ensemble());
        if (!id.namespace().equals(desired.id().namespace())
                && !destinations.shared().contains(from.destination())) {
            throw new IOException("it belongs to the namespace " + id.namespace() + ", and the destination "
                    + from.destination()
                    + " is not shared between namespaces: whoever runs ensembled can set shared: true"
                    + " in the file of ENSEMBLED_BACKUPS");
        }
        Catalog catalog = new Catalog(destinations.named(from.destination()), id, clock);
        // A person who asks for a backup has accepted what is lost since then, and no more
        boolean isAsked = from.ensemble() == null
                && !from.backup().equals(RestoreSpec.LATEST)
                && !from.equals(desired.spec().restore());
        BackupRecord found = isAsked ? catalog.at(from.backup()) : catalog.get(from.backup());
        requireReadable(found, desired.spec());
        if (keepsTemplate && !found.settings().isEmpty()) {
            throw new IOException(
                    "its data needs " + String.join(" and ", found.settings().keySet())
                            + ", which the servers may lack while a change is pending: finish or revert that change first");
        }
        return use.apply(new Found(id + " " + found.backup().time(), found.sha256(), catalog.open(found)));
    }

    /**
     * Data that was read to its end. A damaged file is rejected here, before any volume is touched.
     *
     * @param bytes its size without sessions
     */
    private record Check(String sha256, long bytes) {
        static Check of(Found found) throws IOException {
            // The checksum comes first: a damaged length of a znode could ask for more memory than the daemon has.
            try (InputStream content = found.stored().open()) {
                content.transferTo(OutputStream.nullOutputStream());
            }
            try (InputStream content = new SessionlessSnapshot(found.stored().open())) {
                return new Check(found.sha256(), content.transferTo(OutputStream.nullOutputStream()));
            }
        }
    }

    /** What servers start from when their data goes back in time (docs/invariants.md, rule 15). */
    private record WithoutSessions(Snapshot stored, long bytes) implements Snapshot {
        @Override
        public String zxid() {
            return stored.zxid();
        }

        @Override
        public InputStream open() throws IOException {
            return new VerifiedStream(new SessionlessSnapshot(stored.open()), bytes, null);
        }
    }

    private static void requireReadable(BackupRecord found, EnsembleSpec spec) throws IOException {
        Optional<String> missing = DataSettings.missing(found.settings(), spec);
        if (missing.isPresent()) {
            throw new IOException("its data needs a setting that the spec does not have: add " + missing.get());
        }
        if (Versions.isOlderMinor(spec.version(), found.backup().version())) {
            throw new IOException("ZooKeeper " + found.backup().version() + " wrote it, which " + spec.version()
                    + " may be unable to read: set spec.version to "
                    + found.backup().version());
        }
    }
}
