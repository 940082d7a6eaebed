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
 * The cached backup state of one ensemble. Immutable.
 *
 * @param destination the name of the destination
 * @param loaded whether this process has got a response or an error from the destination; until then, the last reported
 *     status applies
 * @param readAt when the destination was last listed
 */
record KnownBackups(String destination, boolean loaded, Instant readAt, BackupStatus status) {
    /** The list is refreshed periodically, because others may delete backups or add old ones. */
    private static final Duration REFRESH_INTERVAL = Duration.ofHours(1);

    /** More than a spec can retain. Backups exceed this only if they cannot be deleted. */
    private static final int MAX_LISTED = 150;

    static KnownBackups reported(String destination, BackupStatus last) {
        return new KnownBackups(
                destination,
                false,
                Instant.EPOCH,
                // A running backup died with the previous daemon, so its request is pending again.
                new BackupStatus(
                        last.backups(), null, last.failed(), last.running() == null ? last.handledRequest() : null));
    }

    boolean needsRefresh(Instant now) {
        return status.running() == null && !readAt.plus(REFRESH_INTERVAL).isAfter(now);
    }

    KnownBackups reading(Instant now) {
        return new KnownBackups(destination, loaded, now, status);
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
                        .skip(Math.max(0, status.backups().size() + 1 - MAX_LISTED))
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
