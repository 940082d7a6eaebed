package dev.ensembled.backup;

import dev.ensembled.reconciler.spec.model.Backup;
import dev.ensembled.reconciler.spec.model.BackupStatus;
import dev.ensembled.reconciler.spec.model.BackupStatus.Failed;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is known of the backups of one ensemble. Immutable.
 *
 * @param destination in which they are
 * @param asked whether this process has an answer of the destination, or knows why there is none; until then, the last report holds
 * @param readAt when its list was read last
 */
record KnownBackups(String destination, boolean asked, Instant readAt, BackupStatus status) {
    /** Others may delete backups, or add some of before. */
    private static final Duration READING_INTERVAL = Duration.ofHours(1);

    /** Above the number that a spec can keep; there are more where none can be deleted. */
    private static final int MOST = 150;

    static KnownBackups reported(String destination, BackupStatus last) {
        return new KnownBackups(
                destination,
                false,
                Instant.EPOCH,
                // A backup that was running has ended with the previous daemon, so its request is open again.
                new BackupStatus(
                        last.backups(), null, last.failed(), last.running() == null ? last.handledRequest() : null));
    }

    boolean isToBeRead(Instant now) {
        return status.running() == null && !readAt.plus(READING_INTERVAL).isAfter(now);
    }

    KnownBackups reading(Instant now) {
        return new KnownBackups(destination, asked, now, status);
    }

    boolean hasSameBackups(KnownBackups other) {
        return status.backups().equals(other.status.backups());
    }

    KnownBackups found(List<Backup> backups) {
        return with(new BackupStatus(backups, status.running(), status.failed(), status.handledRequest()));
    }

    KnownBackups begun(Instant now, Optional<String> request) {
        return with(new BackupStatus(
                status.backups(), text(now), status.failed(), request.orElse(status.handledRequest())));
    }

    KnownBackups made(Backup backup) {
        return with(new BackupStatus(
                Stream.concat(status.backups().stream(), Stream.of(backup))
                        .skip(Math.max(0, status.backups().size() + 1 - MOST))
                        .toList(),
                null,
                null,
                status.handledRequest()));
    }

    KnownBackups failed(Instant now, String reason) {
        int before = status.failed() == null || status.failed().attempts() == null
                ? 0
                : status.failed().attempts();
        return with(new BackupStatus(
                status.backups(), null, new Failed(text(now), reason, before + 1), status.handledRequest()));
    }

    private KnownBackups with(BackupStatus changed) {
        return new KnownBackups(destination, true, readAt, changed);
    }

    private static String text(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
