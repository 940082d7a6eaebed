package dev.ensembled.reconciler.cycle;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Backups;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.rollout.decision.DataStep;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;

/**
 * Makes and restores backups, which takes longer than a cycle may: a cycle begins a job, and later ones observe it. A job ends with
 * the process; the next daemon finds nothing begun, and begins again. Used by many threads.
 */
public interface BackupJobs {
    /** For ensembles without backups. */
    BackupJobs NONE = new BackupJobs() {
        @Override
        public Backups observe(Desired desired, EnsembleStatus status) {
            return Backups.UNKNOWN;
        }

        @Override
        public Outcome begin(Desired desired, Observed observed, DataStep.BackUp step) {
            throw new IllegalStateException("nothing makes backups here");
        }

        @Override
        public Outcome begin(Desired desired, Observed observed, DataStep.CheckBackup step) {
            throw new IllegalStateException("nothing restores backups here");
        }

        @Override
        public Outcome begin(Desired desired, Observed observed, DataStep.FillVolumes step) {
            throw new IllegalStateException("nothing restores backups here");
        }
    };

    /**
     * Returns what is known now, without waiting for anything.
     *
     * @param status the last reported status
     */
    Backups observe(Desired desired, EnsembleStatus status);

    /** Begins a backup; does nothing if one is being made. */
    Outcome begin(Desired desired, Observed observed, DataStep.BackUp step);

    /** Begins to check a backup. */
    Outcome begin(Desired desired, Observed observed, DataStep.CheckBackup step);

    /** Begins to fill the volumes; does nothing if they are being filled. */
    Outcome begin(Desired desired, Observed observed, DataStep.FillVolumes step);
}
