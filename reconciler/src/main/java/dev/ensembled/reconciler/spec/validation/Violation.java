package dev.ensembled.reconciler.spec.validation;

import dev.ensembled.reconciler.spec.model.SafeText;

/**
 * A validation error in a file. Lists named {@code notes} use the same type for warnings.
 *
 * @param line the 1-based line; 1 for the file as a whole
 * @param column the 1-based column
 * @param field the field's path, such as {@code spec.config.tickTime}; empty if the error is not about a field
 * @param message what is wrong and how to fix it
 */
public record Violation(String file, int line, int column, String field, String message)
        implements Comparable<Violation> {

    /** Starts the message of a note about a file or document that was skipped. */
    public static final String IGNORED = "ignored: ";

    private static final java.util.Comparator<Violation> ORDER = java.util.Comparator.comparing(Violation::file)
            .thenComparingInt(Violation::line)
            .thenComparingInt(Violation::column)
            .thenComparing(Violation::message);

    @Override
    public int compareTo(Violation other) {
        return ORDER.compare(this, other);
    }

    /**
     * Formats the violation as a single line that editors and CI systems can turn into a link:
     * {@code file:line:column: field: message}.
     */
    @Override
    public String toString() {
        return SafeText.of(file) + ":" + line + ":" + column + ": " + (field.isEmpty() ? "" : field + ": ") + message;
    }
}
