package dev.ensembled.cli;

import dev.ensembled.client.EnsembleResource;
import dev.ensembled.client.Ensembles;
import dev.ensembled.client.RolloutRequests;
import java.time.Clock;
import picocli.CommandLine.Command;

/** Requests a reconciliation outside the maintenance windows. */
@Command(
        name = "reconcile",
        header = "Roll out now, even if no maintenance window is open.",
        description = {
            "Maintenance windows are skipped until the current spec is rolled out. No other gate is skipped.",
            "Sets the annotation ensembled.dev/reconcile-now."
        },
        footerHeading = "%nExample:%n",
        footer = "  @|bold ensembled reconcile kafka-zk -n zookeeper|@")
public final class ReconcileCommand extends NamedCommand {
    @Override
    int run(Ensembles ensembles, EnsembleResource ensemble) {
        out().println(new RolloutRequests(ensembles, Clock.systemUTC()).reconcileNow(ensemble));
        return 0;
    }
}
