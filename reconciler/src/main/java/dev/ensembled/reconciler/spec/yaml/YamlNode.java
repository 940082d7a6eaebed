package dev.ensembled.reconciler.spec.yaml;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A value in a YAML document, with its location. Aliases are replaced by their targets. Instances are immutable. */
public sealed interface YamlNode {

    /** The location where the value begins. */
    Location location();

    /** Describes the value's type for a message. */
    String describe();

    /** Keys and values in file order. For a duplicate key, the first value is kept. */
    record Mapping(Location location, Map<String, Field> fields) implements YamlNode {
        public Mapping {
            fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
        }

        @Override
        public String describe() {
            return "a mapping";
        }

        /** The value at a path of keys; empty if the path does not exist. */
        public Optional<YamlNode> find(String... path) {
            YamlNode node = this;
            for (String key : path) {
                Field field = node instanceof Mapping mapping ? mapping.fields.get(key) : null;
                if (field == null) {
                    return Optional.empty();
                }
                node = field.value();
            }
            return Optional.of(node);
        }

        /** The scalar at a path of keys; empty if it is null or absent. */
        public Optional<Scalar> scalar(String... path) {
            return find(path)
                    .filter(Scalar.class::isInstance)
                    .map(Scalar.class::cast)
                    .filter(scalar -> scalar.kind() != ScalarKind.NULL);
        }

        /** The scalar at a path of keys, if its YAML type is string. */
        public Optional<Scalar> string(String... path) {
            return scalar(path).filter(scalar -> scalar.kind() == ScalarKind.STRING);
        }

        /** The mapping at a path of keys. */
        public Optional<Mapping> mapping(String... path) {
            return find(path).filter(Mapping.class::isInstance).map(Mapping.class::cast);
        }

        /** The items of the sequence at a path of keys; empty if there is no sequence. */
        public List<YamlNode> items(String... path) {
            return find(path)
                    .filter(Sequence.class::isInstance)
                    .map(node -> ((Sequence) node).items())
                    .orElse(List.of());
        }
    }

    /** A value with the location of its key. */
    record Field(Location key, YamlNode value) {}

    /** A list of values. */
    record Sequence(Location location, List<YamlNode> items) implements YamlNode {
        public Sequence {
            items = List.copyOf(items);
        }

        @Override
        public String describe() {
            return "a list";
        }
    }

    /**
     * A single value.
     *
     * @param text the text as in the file, without quotes; booleans such as {@code True} are lowercased
     * @param kind the value's YAML type
     */
    record Scalar(Location location, String text, ScalarKind kind) implements YamlNode {
        public Scalar {
            if (kind == ScalarKind.BOOLEAN && (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false"))) {
                text = text.toLowerCase(Locale.ROOT);
            }
        }

        @Override
        public String describe() {
            return kind.description;
        }
    }

    /** The YAML type of a scalar. Quoted scalars are strings. */
    enum ScalarKind {
        STRING("a string"),
        INTEGER("a number"),
        FLOAT("a decimal number"),
        BOOLEAN("a boolean"),
        NULL("null");

        private final String description;

        ScalarKind(String description) {
            this.description = description;
        }
    }
}
