package dev.ensembled.cli;

import dev.ensembled.client.ApprovedRestarts;
import dev.ensembled.client.EnsembleResource;
import dev.ensembled.client.Ensembles;
import dev.ensembled.client.RolloutRequests;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.PendingRemoval;
import dev.ensembled.reconciler.spec.model.Requests;
import dev.ensembled.reconciler.spec.model.SafeText;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Approves restarts of the generation of the spec for which an approval is waited for, or confirms a removal. */
@Command(
        name = "approve",
        header = "Approve the restarts that wait for an approval, or confirm the removal of the ensemble.",
        description = {
            "The approval holds for the present generation of the spec only: the next change needs another one.",
            "Without an option, all restarts of this generation are approved. An approval replaces an earlier one.",
            "Sets the annotation ensembled.dev/approve; with --removal, ensembled.dev/confirm-removal."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            " 0:approved or confirmed",
            " 1:nothing waits for it, or it cannot be given",
            " 2:invalid arguments"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  @|bold ensembled approve kafka-zk -n zookeeper|@",
            "  @|bold ensembled approve kafka-zk --leader|@",
            "  @|bold ensembled approve kafka-zk --members 2,3|@",
            "  @|bold ensembled approve kafka-zk --removal 4fc6ba8abd|@"
        })
public final class ApproveCommand extends NamedCommand {
    private static final int SHORTEST_COMMIT = 7;

    @ArgGroup
    private Which which;

    private static final class Which {
        @Option(names = "--leader", required = true, description = "Approve the restart of the leader only.")
        private boolean leader;

        @Option(
                names = "--members",
                required = true,
                paramLabel = "ID",
                split = ",",
                description = "Approve the restarts of these members only.")
        private List<Integer> members;

        @Option(
                names = "--removal",
                required = true,
                paramLabel = "COMMIT",
                description =
                        "Confirm that this commit removes the ensemble, as \"status\" says; at least 7 characters of its id.")
        private String removal;
    }

    @Override
    int run(Ensembles ensembles, EnsembleResource ensemble) {
        return which != null && which.removal != null
                ? confirm(ensembles, ensemble, which.removal.strip())
                : approve(ensembles, ensemble);
    }

    private int confirm(Ensembles ensembles, EnsembleResource ensemble, String commit) {
        Optional<PendingRemoval> removal = Optional.ofNullable(ensemble.status().source())
                .flatMap(source -> Optional.ofNullable(source.removal()));
        if (removal.isEmpty()) {
            return fail("no removal waits for a confirmation: the source of " + ensemble.id() + " is "
                    + Optional.ofNullable(ensemble.status().source())
                            .map(source -> SafeText.of(source.state()))
                            .orElse("not reported"));
        }
        String waiting = removal.get().commit();
        if (commit.length() < SHORTEST_COMMIT || !waiting.startsWith(commit)) {
            return fail("the removal of " + ensemble.id() + " by commit " + SafeText.of(waiting)
                    + " waits for a confirmation, not by " + SafeText.of(commit));
        }
        ensembles.request(ensemble, Requests.CONFIRM_REMOVAL, Optional.of(waiting));
        out().println("confirmed: commit " + SafeText.of(waiting) + " removes " + ensemble.id() + ", which is "
                + (Boolean.TRUE.equals(removal.get().deletes()) ? "deleted" : "orphaned and keeps running"));
        return 0;
    }

    private int approve(Ensembles ensembles, EnsembleResource ensemble) {
        out().println(new RolloutRequests(ensembles, Clock.systemUTC()).approve(ensemble, restarts()));
        return 0;
    }

    private ApprovedRestarts restarts() {
        if (which == null) {
            return ApprovedRestarts.ALL;
        }
        return which.leader ? ApprovedRestarts.OF_LEADER : ApprovedRestarts.of(new TreeSet<>(which.members));
    }
}
