package dev.ensembled.reconciler.observed;

import dev.ensembled.reconciler.spec.model.BackupStatus;
import java.util.Optional;

/**
 * The backups of an ensemble, and what goes on with them beside the servers.
 *
 * @param status empty where it is not known, so that the last report holds
 * @param filling how far the volumes are filled with a backup
 */
public record Backups(Optional<BackupStatus> status, Filling filling) {
    public static final Backups UNKNOWN = new Backups(Optional.empty(), Filling.NOT_BEGUN);

    /**
     * How far the volumes are filled.
     *
     * @param detail what is done, or why it failed and what to do; for people
     * @param epoch the epoch that was written to the volumes; 0 until they are filled
     */
    public record Filling(State state, String detail, long epoch) {
        public static final Filling NOT_BEGUN = new Filling(State.NOT_BEGUN, "");

        public Filling(State state, String detail) {
            this(state, detail, 0);
        }

        /** What is known of it. */
        public enum State {
            NOT_BEGUN,
            RUNNING,
            /** The backup can be restored; no volume was written for that. */
            CHECKED,
            DONE,
            FAILED
        }
    }
}
