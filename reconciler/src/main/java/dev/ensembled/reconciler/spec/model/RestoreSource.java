package dev.ensembled.reconciler.spec.model;

/** The data source of a restore: a backup, or a member that still has its data. */
public sealed interface RestoreSource permits RestoreSpec, Recovery {
    /** Describes the source for a message, as in "restore the backup 2026-12-24T03:00:00Z". */
    String describe();
}
