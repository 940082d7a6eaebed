package dev.ensembled.cli.violations;

import dev.ensembled.reconciler.spec.read.ParsedCommit;
import dev.ensembled.reconciler.spec.validation.Violation;
import java.io.PrintWriter;
import java.util.List;

/** An output format for validation results. Implementations are stateless. */
public interface ViolationFormat {
    /** Prints all errors and warnings. */
    void print(ParsedCommit parsed, int files, PrintWriter out);

    /**
     * Returns the format with this name.
     *
     * @param version the version of ensembled, which SARIF output includes
     */
    static ViolationFormat of(Name name, String version) {
        return switch (name) {
            case text -> new TextFormat();
            case json -> new JsonFormat();
            case sarif -> new SarifFormat(version);
            case github -> new GitHubFormat();
        };
    }

    /** The warnings worth reporting. Excludes those about ignored documents of other kinds, which may be numerous. */
    default List<Violation> relevantWarnings(ParsedCommit parsed) {
        return parsed.notes().stream()
                .filter(note -> !note.message().startsWith(Violation.IGNORED))
                .toList();
    }

    /** The output formats, named as on the command line. */
    enum Name {
        text,
        json,
        sarif,
        github
    }
}
