package dev.ensembled.backup;

import dev.ensembled.backup.destination.Destinations;
import dev.ensembled.reconciler.cycle.BackupJobs;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Backups;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.rollout.decision.DataStep;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.state.InMemoryState;
import java.time.Clock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Makes and restores backups in threads of its own. What it knows is lost with the process, and found again in the destinations.
 */
public final class BackupRuns implements BackupJobs, AutoCloseable {
    private final BooleanSupplier leads;
    private final Jobs jobs = new Jobs();
    private final BackupMaker maker;
    private final BackupRestorer restorer;

    /**
     * Creates an instance that has begun nothing.
     *
     * @param leads whether this replica acts; if not, nothing is read or written
     * @param changed is told the ensemble of which more is known
     */
    public BackupRuns(
            Destinations destinations,
            EnsembleData data,
            BooleanSupplier leads,
            InMemoryState state,
            Clock clock,
            Consumer<EnsembleId> changed) {
        this.leads = leads;
        this.maker = new BackupMaker(destinations, data, jobs, state, clock, changed);
        this.restorer = new BackupRestorer(destinations, data, jobs, state, clock, changed);
    }

    @Override
    public Backups observe(Desired desired, EnsembleStatus status) {
        return leads.getAsBoolean()
                ? new Backups(maker.status(desired, status), restorer.state(desired, status))
                : Backups.UNKNOWN;
    }

    @Override
    public Outcome begin(Desired desired, Observed observed, DataStep.BackUp step) {
        return maker.begin(desired, observed, step);
    }

    @Override
    public Outcome begin(Desired desired, Observed observed, DataStep.CheckBackup step) {
        restorer.begin(desired, observed.status(), step);
        return new Outcome.Applied();
    }

    @Override
    public Outcome begin(Desired desired, Observed observed, DataStep.FillVolumes step) {
        restorer.begin(desired, observed.status(), step);
        return new Outcome.Applied();
    }

    /** Ends what is being done: nothing of it counts as a backup. */
    @Override
    public void close() {
        jobs.close();
    }
}
