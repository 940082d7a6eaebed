package dev.ensembled.cli.view;

import dev.ensembled.cli.text.Paint;
import dev.ensembled.cli.text.Table;
import dev.ensembled.client.Age;
import dev.ensembled.client.EnsembleResource;
import dev.ensembled.client.Summary;
import dev.ensembled.reconciler.report.ReportedFinding;
import dev.ensembled.reconciler.spec.model.SafeText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The table of {@code get}: one line for each ensemble. Pure. */
public final class EnsembleTable {
    private static final int MAX_REASON_LENGTH = 60;
    private static final int COMMIT_LENGTH = 10;

    private EnsembleTable() {}

    /**
     * Returns the lines.
     *
     * @param wide whether to add more columns, and show the full reason
     */
    public static List<String> of(List<EnsembleResource> ensembles, boolean wide, Paint paint, Instant now) {
        Table table = wide
                ? new Table(
                        "NAMESPACE",
                        "NAME",
                        "READY",
                        "VERSION",
                        "VOTERS",
                        "OBSERVERS",
                        "LEADER",
                        "STATE",
                        "COMMIT",
                        "AGE",
                        "REASON")
                : new Table("NAMESPACE", "NAME", "READY", "VERSION", "STATE", "REASON", "COMMIT", "AGE");
        ensembles.forEach(each -> add(table, each, wide, paint, now));
        return table.lines();
    }

    private static void add(Table table, EnsembleResource ensemble, boolean wide, Paint paint, Instant now) {
        Summary summary = Summary.of(ensemble);
        String namespace = ensemble.id().namespace();
        String name = ensemble.id().name();
        String ready = ensemble.status()
                .condition("Ready")
                .map(found -> found.status())
                .orElse("-");
        String version = SafeText.of(ensemble.version());
        String age = Age.of(ensemble.created(), now);
        if (wide) {
            table.add(
                    Colors.of(ensemble, paint),
                    namespace,
                    name,
                    ready,
                    version,
                    Integer.toString(ensemble.voters()),
                    Integer.toString(ensemble.observers()),
                    Optional.ofNullable(ensemble.status().leader())
                            .map(Object::toString)
                            .orElse("-"),
                    summary.title(),
                    commit(ensemble),
                    age,
                    withFindings(ensemble, reason(ensemble, summary), UnaryOperator.identity()));
        } else {
            table.add(
                    Colors.of(ensemble, paint),
                    namespace,
                    name,
                    ready,
                    version,
                    summary.title(),
                    withFindings(ensemble, reason(ensemble, summary), EnsembleTable::shortened),
                    commit(ensemble),
                    age);
        }
    }

    /** A settled ensemble has no reason, unless it does not follow its file. */
    private static String reason(EnsembleResource ensemble, Summary summary) {
        return Summary.sourceProblem(ensemble)
                .filter(problem -> summary.state().isDone())
                .orElse(summary.state().isDone() ? "" : summary.reason());
    }

    /** The names of all findings come first, and are never cut off. The first finding's message stands in for an empty reason. */
    private static String withFindings(EnsembleResource ensemble, String reason, UnaryOperator<String> shorten) {
        List<ReportedFinding> findings = ReportedFinding.in(ensemble.status());
        if (findings.isEmpty()) {
            return shorten.apply(reason);
        }
        return findings.stream().map(ReportedFinding::name).collect(Collectors.joining(", ", "[", "] "))
                + shorten.apply(reason.isEmpty() ? findings.get(0).message() : reason);
    }

    private static String shortened(String reason) {
        return reason.codePointCount(0, reason.length()) <= MAX_REASON_LENGTH
                ? reason
                : reason.substring(0, reason.offsetByCodePoints(0, MAX_REASON_LENGTH - 3))
                                .stripTrailing() + "...";
    }

    private static String commit(EnsembleResource ensemble) {
        return Optional.ofNullable(ensemble.status().source())
                .flatMap(source -> Optional.ofNullable(source.commit()))
                .map(SafeText::of)
                .map(commit -> commit.length() > COMMIT_LENGTH ? commit.substring(0, COMMIT_LENGTH) : commit)
                .orElse("-");
    }
}
