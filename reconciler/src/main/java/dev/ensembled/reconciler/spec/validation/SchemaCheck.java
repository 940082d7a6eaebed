package dev.ensembled.reconciler.spec.validation;

import dev.ensembled.reconciler.spec.yaml.YamlNode;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Mapping;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Scalar;
import dev.ensembled.reconciler.spec.yaml.YamlNode.ScalarKind;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Sequence;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compares a document with the generated schema: fields and types, and scalars by {@link ScalarCheck}. A field without
 * a value counts as absent, as in the API server. Parts that the schema does not describe, such as the pod template,
 * are checked by rules.
 */
public final class SchemaCheck {
    private static final Pattern LINE = Pattern.compile("(?m)^\\h*+([A-Za-z][\\w.]*+)\\h*+[=:]\\h*+[^#\\s]++(?:\\h|$)");

    private final Findings findings;
    private final ScalarCheck scalars;
    private final Function<String, Optional<String>> places;

    /**
     * Creates a check.
     *
     * @param places returns where an unknown field belongs that other tools have there, by its path in the spec
     */
    public SchemaCheck(Findings findings, Function<String, Optional<String>> places) {
        this.findings = findings;
        this.scalars = new ScalarCheck(findings);
        this.places = places;
    }

    public void check(YamlNode node, FieldSchema schema, String path) {
        if (node instanceof Scalar scalar && scalar.kind() == ScalarKind.NULL) {
            return;
        }
        switch (schema.type().orElse("scalar")) {
            case "object" -> object(node, schema, path);
            case "array" -> array(node, schema, path);
            default -> scalar(node, schema, path);
        }
    }

    private void object(YamlNode node, FieldSchema schema, String path) {
        if (!(node instanceof Mapping mapping)) {
            String hint = lineHint(node);
            if (hint.isEmpty() && node instanceof Scalar value) {
                hint = SectionHints.forValue(path, value, schema, this::takes);
            }
            findings.violation(
                    node.location(), path, "must be a mapping of fields to values, not " + node.describe() + hint);
            return;
        }
        if (schema.isOpen()) {
            return;
        }
        int most = schema.maxProperties().orElse(Integer.MAX_VALUE);
        if (mapping.fields().size() > most) {
            findings.violation(node.location(), path, "must have at most " + most + " entries");
            return;
        }
        Optional<FieldSchema> values = schema.values();
        if (values.isPresent()) {
            mapping.fields().forEach((key, field) -> {
                if (isNull(field.value()) && values.get().type().isPresent()) {
                    empty(field.value(), path + "." + key);
                }
                check(field.value(), values.get(), path + "." + key);
            });
            return;
        }
        fields(mapping, schema, path);
    }

    /** For the lines of a file, as zoo.cfg, which other tools take as one text. */
    private static String lineHint(YamlNode node) {
        Matcher line = LINE.matcher(node instanceof Scalar text ? text.text() : "");
        return line.find()
                ? ": write each line as a field, without a | before them, such as " + line.group(1) + ": ..."
                : "";
    }

    private void fields(Mapping mapping, FieldSchema schema, String path) {
        Set<String> known = schema.fields();
        mapping.fields().forEach((key, field) -> {
            if (known.contains(key)) {
                check(field.value(), schema.field(key), path + "." + key);
            } else {
                String hint = findings.full() ? "" : hint(path + "." + key, field.value(), mapping, schema);
                findings.violation(field.key(), path + "." + key, "unknown field" + hint);
            }
        });
        for (String name : schema.required()) {
            if (mapping.find(name).filter(value -> !isNull(value)).isEmpty()) {
                findings.violation(
                        mapping.location(),
                        path + "." + name,
                        "must be set. " + schema.field(name).description());
            }
        }
    }

    /** What to write instead of an unknown field, which is tried before: a similar name must be free, and take this value. */
    private String hint(String path, YamlNode value, Mapping mapping, FieldSchema schema) {
        String key = path.substring(path.lastIndexOf('.') + 1);
        Optional<String> switched = SectionHints.forSwitch(path.substring(0, path.lastIndexOf('.')), key, value);
        if (switched.isPresent()) {
            return switched.get();
        }
        Optional<String> place = places.apply(path.substring(path.indexOf('.') + 1));
        if (place.isPresent()) {
            return ": use spec." + place.get();
        }
        Optional<String> similar = Suggestion.closest(key, schema.fields()).or(() -> schema.fields().stream()
                .filter(name -> key.length() > 3 && name.startsWith(key))
                .findFirst());
        if (similar.filter(mapping.fields()::containsKey).isPresent()) {
            return ": " + similar.get() + " is set as well, remove this one";
        }
        return similar.filter(name -> takes(schema.field(name), value))
                .map(name -> ": did you mean " + name + "?")
                .orElse("");
    }

    private boolean takes(FieldSchema field, YamlNode value) {
        Findings tried = new Findings("");
        new SchemaCheck(tried, places).check(value, field, "");
        return tried.violations().stream()
                .noneMatch(violation -> violation.field().isEmpty());
    }

    private static boolean isNull(YamlNode node) {
        return node instanceof Scalar scalar && scalar.kind() == ScalarKind.NULL;
    }

    private void array(YamlNode node, FieldSchema schema, String path) {
        if (!(node instanceof Sequence sequence)) {
            String item = node instanceof Scalar value ? Scalars.shown(value) : "{...}";
            String hint = takes(schema.items(), node) ? ": write [" + item + "]" : "";
            findings.violation(node.location(), path, "must be a list, not " + node.describe() + hint);
            return;
        }
        int most = schema.maxItems().orElse(Integer.MAX_VALUE);
        if (sequence.items().size() > most) {
            findings.violation(node.location(), path, "must have at most " + most + " items");
        }
        FieldSchema items = schema.items();
        for (int index = 0; index < sequence.items().size(); index++) {
            YamlNode item = sequence.items().get(index);
            String itemPath = path + "[" + index + "]";
            if (isNull(item)) {
                empty(item, itemPath);
            } else {
                check(item, items, itemPath);
            }
        }
    }

    private void empty(YamlNode node, String path) {
        findings.violation(node.location(), path, "must not be empty: set a value, or remove it");
    }

    private void scalar(YamlNode node, FieldSchema schema, String path) {
        if (node instanceof Scalar scalar) {
            scalars.check(scalar, schema, path);
        } else {
            String hint = node instanceof Mapping mapping
                            && schema.type().isEmpty()
                            && !mapping.fields().isEmpty()
                    ? ": write " + path.substring(path.lastIndexOf('.') + 1) + "."
                            + mapping.fields().keySet().iterator().next() + " as one key"
                    : "";
            findings.violation(
                    node.location(), path, "must be " + ScalarCheck.wanted(schema) + ", not " + node.describe() + hint);
        }
    }
}
