package dev.ensembled.reconciler.desired;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ensembled.reconciler.desired.Drift.Difference;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Finds the manager that set a field of a live object, by its {@code metadata.managedFields}. */
public final class FieldOwner {
    private FieldOwner() {}

    /**
     * Returns the other field manager that owns the field and wrote most recently. Returns empty if there is none, for
     * example after a field was removed.
     */
    public static Optional<String> of(Difference difference, JsonNode live, String ourManager) {
        String newest = "";
        Optional<String> owner = Optional.empty();
        for (JsonNode entry : live.path("metadata").path("managedFields")) {
            String manager = entry.path("manager").asText();
            String time = entry.path("time").asText();
            if (!manager.equals(ourManager)
                    && !entry.path("subresource").asText().equals("status")
                    && time.compareTo(newest) >= 0
                    && owns(entry.path("fieldsV1"), difference)) {
                newest = time;
                owner = Optional.of(manager);
            }
        }
        return owner;
    }

    /**
     * Whether we are the field's only owner. If the field still differs from what we applied, an admission webhook
     * changed it: the API server attributes a webhook's change to the client that sent the request.
     */
    public static boolean isOnly(String ourManager, Difference difference, JsonNode live) {
        return of(difference, live, ourManager).isEmpty()
                && entries(live).anyMatch(entry -> owns(entry.path("fieldsV1"), difference));
    }

    /**
     * Whether a field still has the value that it got when a controller created the object, including changes by
     * admission. The creator is identified as the manager that owns an immutable field through an Update operation. The
     * manager's name and the entry's time cannot identify it: distributions rename the controller, and it may have
     * written again since.
     *
     * @param immutableField a field that every object of this kind is created with, and that no request can change
     */
    public static boolean isOwnedByCreator(Difference difference, Difference immutableField, JsonNode live) {
        return entries(live)
                .filter(entry -> entry.path("operation").asText().equals("Update"))
                .filter(entry -> entry.path("subresource").asText().isEmpty())
                .filter(entry -> owns(entry.path("fieldsV1"), immutableField))
                .anyMatch(entry -> owns(entry.path("fieldsV1"), difference));
    }

    /** Returns, for each field manager, the part of a live object that it owns; the status is left out. */
    public static Map<String, JsonNode> fieldsByManager(JsonNode live) {
        Map<String, JsonNode> owned = new TreeMap<>();
        entries(live)
                .filter(entry -> entry.path("subresource").asText().isEmpty()
                        && entry.path("fieldsV1").isObject())
                // A manager has one entry for what it applied, and one for what it patched.
                .sorted(Comparator.comparing(entry -> entry.path("operation").asText()))
                .forEach(
                        entry -> owned.putIfAbsent(entry.path("manager").asText(), part(live, entry.path("fieldsV1"))));
        return owned;
    }

    private static JsonNode part(JsonNode value, JsonNode fields) {
        if (fields.isEmpty() || !value.isContainerNode()) {
            return value;
        }
        if (value.isArray()) {
            ArrayNode elements = JsonNodeFactory.instance.arrayNode();
            value.forEach(element -> fields.properties()
                    .forEach(field -> partOfElement(element, field.getKey(), field.getValue())
                            .ifPresent(elements::add)));
            return elements;
        }
        ObjectNode part = JsonNodeFactory.instance.objectNode();
        value.properties().stream()
                .filter(field -> fields.has("f:" + field.getKey()))
                .forEach(field -> part.set(field.getKey(), part(field.getValue(), fields.get("f:" + field.getKey()))));
        return part;
    }

    /** A list element is identified by its value ({@code v:}) or by its key fields ({@code k:}). */
    private static Optional<JsonNode> partOfElement(JsonNode element, String name, JsonNode fields) {
        if (!name.startsWith("k:")) {
            return Optional.of(element).filter(value -> name.equals("v:" + value));
        }
        return Optional.of(key(name.substring(2)))
                .filter(key -> key.isObject()
                        && key.properties().stream()
                                .allMatch(field -> field.getValue().equals(element.get(field.getKey()))))
                .map(key -> part(element, fields).<ObjectNode>deepCopy().setAll((ObjectNode) key));
    }

    private static Stream<JsonNode> entries(JsonNode live) {
        return StreamSupport.stream(live.path("metadata").path("managedFields").spliterator(), false);
    }

    private static boolean owns(JsonNode fields, Difference difference) {
        JsonNode node = fields;
        for (Difference.Step step : difference.steps()) {
            node = node.path("f:" + step.field());
            if (step.element().isPresent()) {
                node = element(node, step.element().get());
            }
            if (node.isMissingNode()) {
                return false;
            }
            // An atomic value is owned as a whole: it has no entries below it.
            if (node.isEmpty()) {
                return true;
            }
        }
        return true;
    }

    private static JsonNode element(JsonNode list, String id) {
        for (Map.Entry<String, JsonNode> entry : list.properties()) {
            if (entry.getKey().startsWith("k:") && keyContains(entry.getKey().substring(2), id)) {
                return entry.getValue();
            }
        }
        return MissingNode.getInstance();
    }

    private static boolean keyContains(String key, String id) {
        return key(key).valueStream().anyMatch(value -> value.asText().equals(id));
    }

    private static JsonNode key(String text) {
        try {
            return CanonicalJson.MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            // This version does not support the key's format, so the owner is unknown.
            return MissingNode.getInstance();
        }
    }
}
