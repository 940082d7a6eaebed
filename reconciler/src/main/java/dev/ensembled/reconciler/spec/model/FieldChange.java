package dev.ensembled.reconciler.spec.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Objects;

/**
 * A changed spec field. Values that may be secrets are hidden.
 *
 * @param path the field's path relative to {@code spec}
 * @param before null if the field was added
 * @param after null if the field was removed
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FieldChange(String path, String before, String after) {
    public FieldChange {
        Objects.requireNonNull(path, "path");
    }

    public static FieldChange of(SpecChange change) {
        return new FieldChange(
                change.path(), change.before().orElse(null), change.after().orElse(null));
    }
}
