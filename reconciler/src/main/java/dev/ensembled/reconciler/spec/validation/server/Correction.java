package dev.ensembled.reconciler.spec.validation.server;

import dev.ensembled.reconciler.spec.validation.Findings;
import dev.ensembled.reconciler.spec.validation.MetricsRule;
import dev.ensembled.reconciler.spec.validation.Policy.JvmOptions;
import dev.ensembled.reconciler.spec.validation.SpecRule;
import dev.ensembled.reconciler.spec.validation.Suggestion;
import dev.ensembled.reconciler.spec.validation.TlsRule;
import dev.ensembled.reconciler.spec.validation.Violation;
import dev.ensembled.reconciler.spec.validation.server.ServerKeys.ServerKey;
import dev.ensembled.reconciler.spec.validation.server.ServerKeys.Where;
import dev.ensembled.reconciler.spec.yaml.Location;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Field;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Mapping;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Scalar;
import dev.ensembled.reconciler.spec.yaml.YamlNode.ScalarKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Advice for a setting that is misspelled or in the wrong place. The corrected setting is validated first, so that
 * following the advice does not lead to another rejection.
 *
 * @param key the intended key
 */
record Correction(String key, String value, Mapping spec) {
    /** No file has this location, so it identifies the violations of the corrected setting. */
    private static final Location MARKER = new Location(0, 0);

    private static final List<String> JVM_KEYS = ServerKeys.all().values().stream()
            .filter(key -> key.where() == Where.JVM)
            .map(ServerKey::name)
            .toList();

    /** Returns the key intended by an unknown key, which may be a typo or a heading in the administrator's guide. */
    static Optional<String> intendedKey(String written) {
        return ServerKeys.ofHeading(written).or(() -> OwnedKeys.suggestion(written)
                // The name after a corrected prefix may be misspelled too.
                .map(key ->
                        OwnedKeys.known(key) ? key : OwnedKeys.suggestion(key).orElse(key)));
    }

    /** Returns the unprefixed system property, such as {@code jute.maxbuffer}, that a misspelled name resembles. */
    static Optional<String> intendedProperty(String written) {
        return Suggestion.closest(written, JVM_KEYS);
    }

    /**
     * Returns the given advice to set the key in {@code config}, extended by any further requirement. Returns different
     * advice if the key cannot be set there.
     */
    String advice(String toSetInConfig) {
        return otherAdvice()
                .orElseGet(() -> toSetInConfig
                        + rejection().map(text -> followUp(toSetInConfig, text)).orElse(""));
    }

    /** If the key cannot be set in {@code config} with any value, returns why and what to do instead. */
    Optional<String> otherAdvice() {
        Optional<String> owned = OwnedKeys.whyOwned(key);
        if (owned.isPresent()) {
            return Optional.of("ensembled owns " + key + ": " + owned.get() + ". Remove it");
        }
        return ServerKeys.of(key).flatMap(this::whyNotRead).or(() -> spec.find("config", key)
                .map(set -> "spec.config sets " + key + " as well: remove it"));
    }

    /** Returns the advice to set the key as a system property of the same name. */
    String asOption() {
        String option = "-D" + key + "=" + value;
        // The only such property with a free-text value is the path of the JAAS file.
        return KeyValues.findError(key, value)
                .or(() -> new JvmRule(JvmOptions.SAFE).findError(option).map(text -> "must be the path of a file"))
                .map(text -> "-D" + key + "=VALUE to spec.jvm.options. Its value " + text)
                .orElse(option + " to spec.jvm.options");
    }

    private Optional<String> whyNotRead(ServerKey known) {
        return switch (known.where()) {
            case FILE, PROPERTY -> OwnedKeys.tooNew(known, spec);
            case JVM -> Optional.of(key + " is a system property of its own: remove it, and add " + asOption());
            case ELSEWHERE -> Optional.of("only clients and tools read " + key + ", not servers: remove it");
        };
    }

    /** The first violation that the key would cause in {@code config}. */
    Optional<String> rejection() {
        Findings findings = new Findings("");
        Mapping corrected = corrected();
        Stream.<SpecRule>of(
                        new ZooCfgRule(),
                        new VoteCountingRule(),
                        new MetricsRule(),
                        new TlsRule(),
                        new RequiredLoginRule())
                .forEach(rule -> rule.check(corrected, findings));
        return findings.violations().stream()
                .filter(violation -> violation.line() == MARKER.line())
                .map(Violation::message)
                .findFirst();
    }

    /**
     * Returns the spec with the key added to {@code config}. Other misspelled settings are dropped, to prevent
     * recursion.
     */
    private Mapping corrected() {
        Map<String, Field> config = new LinkedHashMap<>();
        spec.mapping("config").ifPresent(written -> config.putAll(written.fields()));
        config.keySet().removeIf(other -> !OwnedKeys.known(other));
        config.put(key, new Field(MARKER, new Scalar(MARKER, value, ScalarKind.STRING)));
        Map<String, Field> fields = new LinkedHashMap<>(spec.fields());
        fields.put("config", new Field(spec.location(), new Mapping(spec.location(), config)));
        fields.remove("jvm");
        return new Mapping(spec.location(), fields);
    }

    private static String followUp(String advice, String rejection) {
        return (advice.endsWith("?") ? " " : ". ")
                + (rejection.startsWith("must ") ? "Its value " : "But then ")
                + rejection;
    }
}
