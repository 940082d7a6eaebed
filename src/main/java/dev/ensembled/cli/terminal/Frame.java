package dev.ensembled.cli.terminal;

import dev.ensembled.driver.ReconcileResult;
import dev.ensembled.git.GitState;
import dev.ensembled.reconciler.report.ReportedFinding;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Condition;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.RolloutStatus;
import dev.ensembled.reconciler.spec.model.SafeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/** Renders one frame of the live view. Pure. */
final class Frame {
    private static final int MAX_NOTES = 20;
    private static final String ROW = "    %-3s %-12s %-14s %-12s %-6s %s";

    private Frame() {}

    /**
     * Returns the lines of a frame.
     *
     * @param start tracks which ensembles are starting
     * @param withTls returns an ensemble's TLS connect string, if it has one
     * @param git the lines about the Git sources
     */
    static List<String> of(
            SortedMap<EnsembleId, ReconcileResult> latestResults,
            FirstStart start,
            Function<EnsembleId, Optional<String>> withTls,
            List<String> git) {
        List<String> lines = new ArrayList<>(git);
        for (Map.Entry<EnsembleId, ReconcileResult> latest : latestResults.entrySet()) {
            lines.add("");
            lines.addAll(ensemble(latest.getKey(), latest.getValue(), start, withTls.apply(latest.getKey())));
        }
        return lines.stream().map(SafeText::of).toList();
    }

    /** Returns the state of each Git source, with its unsynced ensembles and warnings. */
    static List<String> git(Map<String, GitState> sources) {
        List<String> lines = new ArrayList<>();
        sources.forEach((name, git) -> lines.addAll(git(sources.size() == 1 ? "Git" : "Git source " + name, git)));
        return lines;
    }

    private static List<String> git(String title, GitState git) {
        List<String> lines = new ArrayList<>();
        lines.add(state(title, git));
        git.unsyncedEnsembles().forEach(unsynced -> lines.add("  " + unsynced));
        git.notes().stream().limit(MAX_NOTES).forEach(note -> lines.add("  note: " + note));
        if (git.notes().size() > MAX_NOTES) {
            lines.add("  and " + (git.notes().size() - MAX_NOTES) + " more notes");
        }
        return lines.stream().map(SafeText::of).toList();
    }

    private static String state(String title, GitState git) {
        String failure = git.fetchFailure()
                .or(git::storeFailure)
                .map(f -> "; " + f.what() + ". " + f.toDo())
                .orElse("");
        String violations = git.violations().isEmpty()
                ? ""
                : "; " + git.violations().size() + " violations, first: "
                        + git.violations().get(0);
        return title + ": "
                + git.commit()
                        .map(c -> c.id().substring(0, 10) + " " + c.message())
                        .orElse(failure.isEmpty() ? "reading the repository" : "no commit yet")
                + failure
                + violations;
    }

    private static List<String> ensemble(
            EnsembleId id, ReconcileResult latest, FirstStart start, Optional<String> withTls) {
        List<String> lines = new ArrayList<>();
        Optional<EnsembleStatus> status = latest.result().map(result -> result.status());
        boolean starts =
                latest.result().filter(result -> start.isStarting(id, result)).isPresent();
        lines.add("  " + id + "  "
                + status.map(reported -> starts ? starting(reported) : headline(reported))
                        .orElse("not observed yet"));
        status.ifPresent(reported -> findings(reported).forEach(finding -> lines.add("    " + finding)));
        latest.unreportedFailure().ifPresent(failure -> lines.add("    reconciliation failed: " + failure));
        latest.result()
                .map(result -> result.observed().connectString())
                .filter(addresses -> !addresses.isEmpty())
                .ifPresent(addresses -> lines.add("    connect string: " + addresses));
        withTls.ifPresent(addresses -> lines.add("    connect string with TLS: " + addresses));
        status.ifPresent(s -> {
            lines.add(ROW.formatted("id", "role", "zxid", "revision", "ready", "since"));
            s.members().forEach(member -> lines.add(row(member, starts)));
        });
        return lines;
    }

    /** Returns what the ensemble is doing, or what it waits for. */
    static String headline(EnsembleStatus status) {
        RolloutStatus rollout = status.rollout();
        String outdated = rollout == null || rollout.outdated() == 0 ? "" : " [" + rollout.outdated() + " outdated]";
        if (rollout != null && rollout.step() != null) {
            return rollout.step() + outdated;
        }
        if (rollout != null && rollout.gate() != null) {
            return rollout.gate() + ": " + rollout.reason() + outdated;
        }
        return status.conditions().stream().findFirst().map(Condition::reason).orElse("") + outdated;
    }

    /** Returns one line for each finding. */
    static List<String> findings(EnsembleStatus status) {
        return ReportedFinding.in(status).stream()
                .map(finding -> "at risk: " + finding.line())
                .toList();
    }

    /** Returns the headline for an ensemble's first start. */
    static String starting(EnsembleStatus status) {
        int servers = status.members().size();
        return "starting " + servers + (servers == 1 ? " server" : " servers");
    }

    private static String row(MemberStatus member, boolean starts) {
        boolean ready = Boolean.TRUE.equals(member.ready());
        return ROW.formatted(
                        member.id(),
                        starts && !ready ? "starting" : member.role(),
                        orDash(member.zxid()),
                        orDash(member.revision()),
                        ready ? "yes" : "no",
                        orDash(member.since()))
                .stripTrailing();
    }

    private static String orDash(String text) {
        return text == null || text.isEmpty() ? "-" : text;
    }
}
