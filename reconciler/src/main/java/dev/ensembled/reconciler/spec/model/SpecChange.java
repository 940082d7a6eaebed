package dev.ensembled.reconciler.spec.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A field whose value differs between two specs, for display. Values that may be secrets are hidden: container
 * environment variables, and fields and system properties whose names suggest a secret.
 *
 * @param path the field's path relative to {@code spec}, such as {@code config.tickTime}
 * @param before empty if the field was added
 * @param after empty if the field was removed
 */
public record SpecChange(String path, Optional<String> before, Optional<String> after) {
    public static final String HIDDEN = "(hidden)";

    /** A mapper that also serializes default values, which the stored spec omits. */
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .annotationIntrospector(new JacksonAnnotationIntrospector() {
                private static final long serialVersionUID = 1;

                @Override
                public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
                    return JsonInclude.Value.empty();
                }
            })
            .build();

    private static final Pattern SECRET_NAME = Pattern.compile("password|passwd|secret|token|credential");
    private static final Pattern ENV_VALUE_PATH = Pattern.compile("\\.env\\[[^]]*]\\.value$");
    private static final Pattern SECRET_PROPERTY = Pattern.compile(
            "(-D[^=\\s]*(?:password|passwd|secret|token|credential)[^=\\s]*=)\\S+", Pattern.CASE_INSENSITIVE);

    /**
     * Returns the fields that differ, sorted by path. Explicitly setting a field to its default does not count as a
     * change.
     */
    public static List<SpecChange> between(EnsembleSpec before, EnsembleSpec after) {
        SortedMap<String, String> oldValues = flatten(before);
        SortedMap<String, String> newValues = flatten(after);
        TreeSet<String> paths = new TreeSet<>(oldValues.keySet());
        paths.addAll(newValues.keySet());
        return paths.stream()
                .filter(path -> !Objects.equals(oldValues.get(path), newValues.get(path)))
                .map(path -> new SpecChange(path, redact(path, oldValues.get(path)), redact(path, newValues.get(path))))
                .toList();
    }

    private static Optional<String> redact(String path, String value) {
        boolean isSecret = ENV_VALUE_PATH.matcher(path).find()
                || SECRET_NAME.matcher(path.toLowerCase(Locale.ROOT)).find();
        return Optional.ofNullable(value)
                .map(text -> isSecret ? HIDDEN : SECRET_PROPERTY.matcher(text).replaceAll("$1" + HIDDEN));
    }

    private static SortedMap<String, String> flatten(EnsembleSpec spec) {
        SortedMap<String, String> values = new TreeMap<>();
        collectValues("", MAPPER.valueToTree(spec), values);
        return values;
    }

    private static void collectValues(String path, JsonNode node, SortedMap<String, String> values) {
        if (node.isObject()) {
            node.properties()
                    .forEach(field -> collectValues(
                            path.isEmpty() ? field.getKey() : path + "." + field.getKey(), field.getValue(), values));
        } else if (node.isArray() && elements(node).allMatch(JsonNode::isValueNode)) {
            if (!node.isEmpty()) {
                values.put(path, elements(node).map(JsonNode::asText).collect(Collectors.joining(" ")));
            }
        } else if (node.isArray()) {
            boolean hasNamedElements =
                    elements(node).allMatch(element -> element.path("name").isTextual());
            for (int index = 0; index < node.size(); index++) {
                String element = hasNamedElements ? node.get(index).path("name").asText() : String.valueOf(index);
                collectValues(path + "[" + element + "]", node.get(index), values);
            }
        } else if (!node.isNull()) {
            values.put(path, node.asText());
        }
    }

    private static Stream<JsonNode> elements(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false);
    }
}
