package dev.ensembled.client;

import dev.ensembled.reconciler.spec.model.BackupStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.SafeText;
import java.time.Instant;
import java.util.Optional;

/** Summarizes an ensemble's backups in one line. */
public final class BackupSummary {
    private BackupSummary() {}

    /** Returns the summary; empty if backups are not configured or not reported yet. */
    public static Optional<String> of(EnsembleStatus status, Instant now) {
        return Optional.ofNullable(status.backup()).map(backup -> line(backup, now));
    }

    private static String line(BackupStatus backup, Instant now) {
        String newest = backup.newest()
                .map(last -> SafeText.of(last.time()) + " (" + Age.of(Optional.of(last.instant()), now) + ")")
                .orElse("none");
        String running = backup.running() == null ? "" : "; one is being made since " + SafeText.of(backup.running());
        String failed = backup.failed() == null ? "" : "; " + backup.failed().message();
        return newest + running + failed;
    }
}
