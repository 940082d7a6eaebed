package dev.ensembled.cli.view;

import dev.ensembled.reconciler.spec.model.SafeText;
import dev.ensembled.zookeeper.SubtreeReport;
import dev.ensembled.zookeeper.SubtreeReport.Finding;
import dev.ensembled.zookeeper.SubtreeReport.Found;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Formats the comparison of a backup's subtree with the live ensemble. Pure. */
public final class SubtreeText {
    /** Findings that are only counted, without listing their paths. */
    private static final Set<Finding> COUNTED = EnumSet.of(Finding.SAME, Finding.ONLY_TODAY);

    private SubtreeText() {}

    /**
     * Returns a line for each kind of finding, followed by its first few paths.
     *
     * @param isPlan whether this was a dry run
     */
    public static List<String> of(SubtreeReport report, boolean isPlan) {
        List<String> lines = new ArrayList<>();
        for (Finding finding : Finding.values()) {
            add(lines, report.found().get(finding), finding.text(), !COUNTED.contains(finding));
        }
        String counters = "whose sequence counter " + (isPlan ? "is to be" : "was") + " advanced to that of the backup";
        add(lines, report.counters(), counters, true);
        return lines;
    }

    /**
     * Returns a warning if znodes were deleted since the backup, because their sequence counters were lost with them.
     */
    public static Optional<String> warning(SubtreeReport report) {
        boolean wereDeleted = report.counters().count() > 0
                || Stream.of(Finding.MISSING, Finding.CREATED, Finding.LOW_NUMBERS)
                        .anyMatch(report.found()::containsKey);
        return wereDeleted
                ? Optional.of(
                        "Warning: below a znode that was deleted, sequence numbers used after the backup will be used again."
                                + " Restart applications that remember them: Kafka ignores change notifications with numbers it has seen.")
                : Optional.empty();
    }

    private static void add(List<String> lines, Found found, String text, boolean withPaths) {
        if (found == null || found.count() == 0) {
            return;
        }
        lines.add("  %7d %s".formatted(found.count(), text));
        if (withPaths) {
            found.first().forEach(path -> lines.add("            " + SafeText.of(path)));
            long more = found.count() - found.first().size();
            lines.addAll(more > 0 ? List.of("            and " + more + " more") : List.of());
        }
    }
}
