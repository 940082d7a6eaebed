package dev.ensembled.common;

import java.util.Objects;

/**
 * A failure with advice for the user, such as an unreadable source. The message says what happened, and {@link #toDo()}
 * says how to fix it. Both are single lines that have passed through {@link Redaction}. The cause is not redacted, and
 * must not be shown.
 */
public final class ExplainedException extends Exception {
    private static final long serialVersionUID = 1;

    private final String toDo;

    public ExplainedException(String problem, String toDo, Throwable cause) {
        super(DisplayText.sentences(problem), cause);
        this.toDo = DisplayText.sentences(Objects.requireNonNull(toDo, "toDo"));
    }

    public ExplainedException(String problem, String toDo) {
        this(problem, toDo, null);
    }

    public String toDo() {
        return toDo;
    }
}
