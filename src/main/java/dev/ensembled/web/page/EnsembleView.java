package dev.ensembled.web.page;

import dev.ensembled.client.BackupSummary;
import dev.ensembled.client.Summary;
import dev.ensembled.driver.ReconcileResult;
import dev.ensembled.reconciler.cycle.ReconcileCycle;
import dev.ensembled.reconciler.rollout.change.FaultTolerance;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Condition;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.SafeText;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the page of one ensemble shows.
 *
 * @param gate the closed gate; null if none is closed
 * @param rejection why the change of the spec is rejected; empty if it is not, or if the gate says so
 * @param source the file and repository of its spec; empty if it is not from a Git source
 * @param paused who paused the rollout by a request, and why; empty if no request pauses it
 * @param available who serves, in a sentence; empty if nothing is reported
 * @param placement whether the quorum survives the loss of a node or zone; empty if servers have no nodes, or if a finding says so
 * @param backup the newest backup, and whether the last attempt failed; empty if there are none
 * @param history the newest commit first; empty where only the roll is shown
 */
public record EnsembleView(
        EnsembleRow row,
        RollLine roll,
        List<ServerRow> servers,
        GateView gate,
        String rejection,
        String source,
        String fileProblem,
        String paused,
        String available,
        String placement,
        String backup,
        List<HistoryView> history) {

    /**
     * Returns the view of a latest result.
     *
     * @param options select an ensemble on the command line, after its name
     */
    public static EnsembleView of(EnsembleId id, ReconcileResult latest, String options, Instant now) {
        EnsembleRow row = EnsembleRow.of(id, latest);
        return latest.result()
                .map(result -> of(row, result, options, HistoryView.of(result.history(), now), now))
                .orElseGet(() ->
                        new EnsembleView(row, RollLine.NONE, List.of(), null, "", "", "", "", "", "", "", List.of()));
    }

    /** Returns the view without the history. */
    public static Optional<EnsembleView> roll(EnsembleId id, ReconcileResult latest, String options, Instant now) {
        return latest.result()
                .map(result -> of(EnsembleRow.of(id, latest), result, options, List.of(), now))
                .filter(view -> view.roll().active() && !view.roll().isEmpty());
    }

    private static EnsembleView of(
            EnsembleRow row, ReconcileCycle.Result result, String options, List<HistoryView> history, Instant now) {
        StoredEnsemble ensemble = result.ensemble();
        Summary summary = Summary.of(ensemble);
        Optional<Condition> tolerant = ensemble.status()
                .condition(FaultTolerance.CONDITION)
                .filter(condition -> !FaultTolerance.Reason.isRisk(condition.reason()));
        return new EnsembleView(
                row,
                RollLine.of(result, summary, now),
                ServerRow.of(result),
                GateView.of(ensemble, summary, options).orElse(null),
                summary.rejection(ensemble).orElse(""),
                Optional.ofNullable(result.status().source())
                        .map(EnsembleView::source)
                        .orElse(""),
                Summary.sourceProblem(ensemble).orElse(""),
                ensemble.requests().paused().map(SafeText::of).orElse(""),
                ensemble.status()
                        .condition("Available")
                        .map(Condition::message)
                        .map(SafeText::of)
                        .orElse(""),
                tolerant.map(Condition::message).map(SafeText::of).orElse(""),
                BackupSummary.of(result.status(), now).orElse(""),
                history);
    }

    private static String source(SourceStatus source) {
        return SafeText.of(source.path() + (source.origin() == null ? "" : " of " + source.origin()));
    }

    /** Whether any server has a known node. */
    public boolean hasNodes() {
        return servers.stream().anyMatch(server -> !server.node().isEmpty());
    }

    /** Whether the zone of any server is known. */
    public boolean hasZones() {
        return servers.stream().anyMatch(server -> !server.zone().isEmpty());
    }

    /** The number of columns of the table of servers, but for the first. */
    public int columns() {
        return 6 + (hasNodes() ? 1 : 0) + (hasZones() ? 1 : 0);
    }

    /** What it does now, in one sentence, for screen readers. */
    public String headline() {
        return row.title() + (row.reason().isEmpty() ? "" : ". " + row.reason());
    }
}
