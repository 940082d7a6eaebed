package dev.ensembled.backup.destination;

import dev.ensembled.reconciler.spec.model.Backup;
import dev.ensembled.reconciler.spec.model.BackupSpec;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.WeekFields;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Decides which backups to keep:
 *
 * <ul>
 *   <li>those that the spec's retention rules select;
 *   <li>the last backup taken before an upgrade, so that the upgrade can be rolled back;
 *   <li>for a week after a rollback, both the backup taken before it and the backup that it restored;
 *   <li>the backups of {@linkplain BackupRecord#predecessors predecessors}.
 * </ul>
 */
final class Retention {
    private static final Duration AFTER_ROLLBACK = Duration.ofDays(7);

    private Retention() {}

    /**
     * Returns the backups that no rule keeps. Days and weeks are in the schedule's time zone, and weeks begin on
     * Monday.
     */
    static List<Backup> expired(List<Backup> backups, List<String> predecessors, BackupSpec spec) {
        List<Backup> newestFirst = backups.stream()
                .sorted(Comparator.comparing(Backup::instant).reversed())
                .toList();
        ZoneId zone = ZoneId.of(spec.timeZone());
        Function<Backup, LocalDate> day = backup -> LocalDate.ofInstant(backup.instant(), zone);
        Set<Backup> kept = new HashSet<>();
        // The newest backup is always kept.
        newestFirst.stream().limit(Math.max(1, spec.keep().last())).forEach(kept::add);
        keep(spec.keep().daily(), newestFirst, day, kept);
        keep(spec.keep().weekly(), newestFirst, day.andThen(date -> date.with(WeekFields.ISO.dayOfWeek(), 1)), kept);
        newestFirst.stream()
                .filter(backup -> backup.upgrade() != null)
                .findFirst()
                .ifPresent(kept::add);
        newestFirst.stream()
                .filter(backup -> predecessors.contains(backup.time()))
                .forEach(kept::add);
        for (Backup undo : newestFirst) {
            if (undo.rollback() != null
                    && undo.instant()
                            .plus(AFTER_ROLLBACK)
                            .isAfter(newestFirst.get(0).instant())) {
                kept.add(undo);
                newestFirst.stream()
                        .filter(backup -> backup.time().equals(undo.rollback()))
                        .forEach(kept::add);
            }
        }
        return newestFirst.stream().filter(backup -> !kept.contains(backup)).toList();
    }

    /** Keeps the newest backup from each of the most recent periods that have a backup. */
    private static void keep(
            int periods, List<Backup> newestFirst, Function<Backup, LocalDate> period, Set<Backup> kept) {
        Set<LocalDate> seen = new HashSet<>();
        for (Backup backup : newestFirst) {
            if (seen.size() < periods && seen.add(period.apply(backup))) {
                kept.add(backup);
            }
        }
    }
}
