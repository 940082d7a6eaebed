package dev.ensembled.cli.view;

import dev.ensembled.cli.text.Paint;
import dev.ensembled.reconciler.spec.model.FieldChange;
import dev.ensembled.reconciler.spec.model.SafeText;
import java.util.List;

/** Formats changed spec fields, each with its old and new value. */
final class ChangeLines {
    private static final String INDENT = "  ";
    private static final String UNSET = "(unset)";

    private ChangeLines() {}

    static List<String> of(List<FieldChange> changes, Paint paint) {
        int width = changes.stream()
                .mapToInt(change -> SafeText.of(change.path()).length())
                .max()
                .orElse(0);
        return changes.stream()
                .map(change -> {
                    String path = SafeText.of(change.path());
                    return INDENT + path + " ".repeat(width - path.length() + 2) + paint.red(value(change.before()))
                            + " -> " + paint.green(value(change.after()));
                })
                .toList();
    }

    private static String value(String text) {
        return text == null ? UNSET : SafeText.of(text);
    }
}
