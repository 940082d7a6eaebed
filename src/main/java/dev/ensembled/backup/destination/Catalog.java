package dev.ensembled.backup.destination;

import dev.ensembled.backup.Snapshot;
import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.reconciler.spec.model.Backup;
import dev.ensembled.reconciler.spec.model.BackupSpec;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.RestoreSpec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.jboss.logging.Logger;

/**
 * The backups of one ensemble in a destination. Each is a snapshot, {@code NAMESPACE/NAME/20261224T030000Z.snapshot.gz}, and a record beside
 * it, {@code 20261224T030000Z.json}, which is written last and deleted first: without it, there is no backup. Thread-safe.
 */
public final class Catalog {
    private static final Logger LOG = Logger.getLogger(Catalog.class);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String SNAPSHOT = ".snapshot.gz";
    private static final String RECORD = ".json";
    private static final int LARGEST_RECORD = 64 * 1024;
    private static final int MOST = 200;

    private final Destination destination;
    private final EnsembleId ensemble;
    private final Clock clock;

    public Catalog(Destination destination, EnsembleId ensemble, Clock clock) {
        this.destination = destination;
        this.ensemble = ensemble;
        this.clock = clock;
    }

    /**
     * Writes a backup.
     *
     * @param begun what is known of it before its snapshot is written; the rest is added
     * @param settings without which servers lose the data, or cannot read it
     */
    public Backup add(Backup begun, Snapshot snapshot, Map<String, String> settings) throws IOException {
        String key = key(begun);
        Optional<BackupRecord> last = find(RestoreSpec.LATEST);
        VerifiedStream[] sent = new VerifiedStream[1];
        destination.write(
                key + SNAPSHOT,
                () -> sent[0] = new VerifiedStream(snapshot.open(), snapshot.bytes(), null),
                snapshot.bytes());
        Backup backup = new Backup(
                begun.time(),
                snapshot.zxid(),
                begun.znodes(),
                snapshot.bytes(),
                Duration.between(begun.instant(), clock.instant()).toSeconds(),
                begun.version(),
                begun.upgrade(),
                begun.rollback(),
                begun.stop());
        byte[] json = BackupRecord.of(ensemble, backup, sent[0].checksum(), settings, last)
                .toJson();
        try {
            destination.write(key + RECORD, () -> new ByteArrayInputStream(json), json.length);
        } catch (IOException e) {
            withdraw(key + SNAPSHOT, e);
            throw e;
        }
        return backup;
    }

    private void withdraw(String key, IOException cause) {
        try {
            destination.delete(key);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    private String key(Backup backup) {
        return key(backup.instant());
    }

    private String key(Instant time) {
        return ensemble + "/" + TIME.format(time);
    }

    /**
     * Returns the backups, the newest one last; of more than a spec keeps, as where nothing can be deleted, only the newest ones. What cannot be
     * read is left out, and logged.
     */
    public List<BackupRecord> list() throws IOException {
        List<BackupRecord> records = newest(MOST, RestoreSpec.LATEST);
        Collections.reverse(records);
        return records;
    }

    /** Reads records, the newest one first, until there are so many. */
    private List<BackupRecord> newest(int most, String until) throws IOException {
        SortedMap<String, Long> files = destination.list(ensemble + "/");
        List<String> keys = new ArrayList<>(files.keySet());
        Collections.reverse(keys);
        List<BackupRecord> records = new ArrayList<>();
        for (String key : keys) {
            if (key.endsWith(RECORD) && !isAfter(key, until) && records.size() < most) {
                read(key, files).ifPresent(records::add);
            }
        }
        return records;
    }

    private boolean isAfter(String key, String until) {
        return !until.equals(RestoreSpec.LATEST)
                && key.compareTo(key(OffsetDateTime.parse(until).toInstant()) + RECORD) > 0;
    }

    private Optional<BackupRecord> read(String key, SortedMap<String, Long> files) throws IOException {
        byte[] json;
        // A server that fails must not make an older backup the newest one: that ends the whole list
        try (InputStream in = destination.read(key)) {
            json = in.readNBytes(LARGEST_RECORD + 1);
        }
        try {
            if (json.length > LARGEST_RECORD) {
                throw new IOException(
                        "it has " + files.get(key) + " bytes, and a record has at most " + LARGEST_RECORD);
            }
            BackupRecord record = BackupRecord.of(json);
            if (!record.ensemble().equals(ensemble.toString()) || !key.equals(key(record.backup()) + RECORD)) {
                throw new IOException(
                        "it belongs to the backup " + record.backup().time() + " of " + record.ensemble());
            }
            if (!record.backup().bytes().equals(files.get(key(record.backup()) + SNAPSHOT))) {
                throw new IOException("its snapshot is missing or has another size");
            }
            return Optional.of(record);
        } catch (IOException e) {
            LogEntry.of("record of a backup ignored")
                    .with(LogKey.ENSEMBLE, ensemble)
                    .with(LogKey.FILE, destination + "/" + key)
                    .with(LogKey.REASON, e.getMessage())
                    .warn(LOG);
            return Optional.empty();
        }
    }

    /**
     * Returns a backup.
     *
     * @param wanted {@value RestoreSpec#LATEST}, or a time, of which the newest backup until then is meant
     */
    Optional<BackupRecord> find(String wanted) throws IOException {
        return newest(1, wanted).stream().findFirst();
    }

    /** Returns a backup as {@link #find} does; if there is none, the message says so. */
    public BackupRecord get(String wanted) throws IOException {
        return find(wanted)
                .orElseThrow(() -> new IOException(destination + " has no backup of " + ensemble
                        + (wanted.equals(RestoreSpec.LATEST) ? "" : " until " + wanted)));
    }

    /** Returns the backup that was made at a time, and no older one; if there is none, the message says so. */
    public BackupRecord at(String time) throws IOException {
        BackupRecord found = get(time);
        if (!found.backup().time().equals(time)) {
            throw new IOException("the backup " + time + " cannot be read any more; the one before it is of "
                    + found.backup().time());
        }
        return found;
    }

    /** The snapshot of a backup. Its content is compared with the checksum while it is read: if it differs, its end is an exception. */
    public Snapshot open(BackupRecord record) {
        return new Snapshot() {
            @Override
            public String zxid() {
                return record.backup().zxid();
            }

            @Override
            public long bytes() {
                return record.backup().bytes();
            }

            @Override
            public InputStream open() throws IOException {
                return new VerifiedStream(destination.read(key(record.backup()) + SNAPSHOT), bytes(), record.sha256());
            }
        };
    }

    /** Deletes the backups that no rule of the spec keeps, and returns the others. */
    public List<Backup> prune(BackupSpec spec) throws IOException {
        List<BackupRecord> records = list();
        List<Backup> backups =
                new ArrayList<>(records.stream().map(BackupRecord::backup).toList());
        List<String> predecessors =
                records.isEmpty() ? List.of() : records.get(records.size() - 1).predecessors();
        for (Backup expired : Retention.expired(backups, predecessors, spec)) {
            destination.delete(key(expired) + RECORD);
            destination.delete(key(expired) + SNAPSHOT);
            backups.remove(expired);
        }
        return backups;
    }
}
