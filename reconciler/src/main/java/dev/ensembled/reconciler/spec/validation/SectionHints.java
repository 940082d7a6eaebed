package dev.ensembled.reconciler.spec.validation;

import dev.ensembled.reconciler.spec.model.CronSchedule;
import dev.ensembled.reconciler.spec.yaml.YamlNode;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Scalar;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Hints for a boolean or other scalar in a place where the spec expects a mapping. A hint never suggests the opposite
 * of what the user meant.
 */
final class SectionHints {
    /** The sections whose presence enables a feature, each with its shortest form. */
    private static final Map<String, String> TURNED_ON = Map.of(
            "spec.backup", "backup: {}",
            "spec.metrics", "metrics: {}",
            "spec.networkPolicy", "networkPolicy: {}",
            "spec.restore", "restore: {}",
            "spec.tls", "tls: {client: {}, quorum: true}",
            "spec.tls.client", "client: {}");

    /** The field that the user probably meant by writing a scalar instead of a section. */
    private static final Map<String, String> MAIN_FIELD = Map.of(
            "spec.backup", "cron",
            "spec.backup.keep", "last",
            "spec.budget", "maxUnavailable",
            "spec.jvm", "heap",
            "spec.metrics", "port",
            "spec.restore", "backup",
            "spec.storage", "size",
            "spec.storage.log", "size");

    private static final Set<String> ON = Set.of("true", "yes", "on", "enabled", "enable", "1");
    private static final Set<String> OFF =
            Set.of("false", "no", "off", "disabled", "disable", "none", "never", "suspend", "suspended", "paused", "0");

    private SectionHints() {}

    /** Returns the hint for an unknown field such as {@code enabled}; empty if the field is not an on/off switch. */
    static Optional<String> forSwitch(String section, String key, YamlNode value) {
        if (!TURNED_ON.containsKey(section)) {
            return Optional.empty();
        }
        return meansOn(key).map(positive -> {
            Optional<Boolean> set = value instanceof Scalar scalar ? meansOn(scalar.text()) : Optional.empty();
            String on = "remove this field, " + TURNED_ON.get(section) + " turns it on";
            return ": "
                    + set.map(yes -> yes.equals(positive) ? on : howToDisable(section))
                            .orElse(on + "; " + howToDisable(section));
        });
    }

    /**
     * Returns the hint for a scalar in place of a mapping.
     *
     * @param accepts whether a field accepts a value
     */
    static String forValue(
            String section, Scalar value, FieldSchema schema, BiPredicate<FieldSchema, YamlNode> accepts) {
        Optional<Boolean> on = meansOn(value.text()).filter(any -> TURNED_ON.containsKey(section));
        if (on.isPresent()) {
            return ": " + (on.get() ? TURNED_ON.get(section) + " turns it on" : howToDisable(section));
        }
        String name = section.substring(section.lastIndexOf('.') + 1);
        String field = MAIN_FIELD.get(section);
        if (field != null
                && accepts.test(schema.field(field), value)
                && (!field.equals("cron") || CronSchedule.isValid(value.text()))) {
            return ": write " + name + ": {" + field + ": " + Scalars.shown(value) + "}";
        }
        return schema.fields().isEmpty()
                ? ": write {KEY: VALUE}"
                : ": write {FIELD: VALUE}, with the fields " + String.join(", ", schema.fields());
    }

    private static String howToDisable(String section) {
        return "to turn it off, leave out " + section + " with all its fields";
    }

    private static Optional<Boolean> meansOn(String text) {
        String word = text.toLowerCase(Locale.ROOT);
        return ON.contains(word) || OFF.contains(word) ? Optional.of(ON.contains(word)) : Optional.empty();
    }
}
