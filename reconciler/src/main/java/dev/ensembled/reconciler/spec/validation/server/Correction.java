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
 * Advice for a setting that is misspelled or in the wrong place. The corrected setting is validated first, so that following the advice does not
 * lead to another rejection.
 *
 * @param key the key that was meant
 */
record Correction(String key, String value, Mapping spec) {
    /** No file has this location, so it identifies the violations of the corrected setting. */
    private static final Location TRIED = new Location(0, 0);

    private static final List<String> JVM_KEYS = ServerKeys.all().values().stream()
            .filter(key -> key.where() == Where.JVM)
            .map(ServerKey::name)
            .toList();

    /** The key that an unknown one stands for, as a heading of the administrator's guide or as a typo. */
    static Optional<String> meant(String written) {
        return ServerKeys.ofHeading(written).or(() -> OwnedKeys.suggestion(written)
                // The name after a corrected prefix can have a typo of its own.
                .map(key ->
                        OwnedKeys.known(key) ? key : OwnedKeys.suggestion(key).orElse(key)));
    }

    /** The system property without a prefix, such as {@code jute.maxbuffer}, of which a name is a typo. */
    static Optional<String> meantProperty(String written) {
        return Suggestion.closest(written, JVM_KEYS);
    }

    /** Returns the given advice to set the key in {@code config}, with what else that takes; or other advice if the key cannot be set there. */
    String advice(String toSetInConfig) {
        return otherAdvice()
                .orElseGet(() -> toSetInConfig
                        + rejection()
                                .map(text -> furthermore(toSetInConfig, text))
                                .orElse(""));
    }

    /** Why the key cannot be set in {@code config} with any value, and what to do instead. */
    Optional<String> otherAdvice() {
        Optional<String> owned = OwnedKeys.whyOwned(key);
        if (owned.isPresent()) {
            return Optional.of("ensembled owns " + key + ": " + owned.get() + ". Remove it");
        }
        return ServerKeys.of(key).flatMap(this::unread).or(() -> spec.find("config", key)
                .map(set -> "spec.config sets " + key + " as well: remove it"));
    }

    /** Returns the advice to set the key as a system property of that very name. */
    String asOption() {
        String option = "-D" + key + "=" + value;
        // The only such property that takes any text names the JAAS file.
        return KeyValues.objection(key, value)
                .or(() -> new JvmRule(JvmOptions.SAFE).objection(option).map(text -> "must be the path of a file"))
                .map(text -> "-D" + key + "=VALUE to spec.jvm.options. Its value " + text)
                .orElse(option + " to spec.jvm.options");
    }

    private Optional<String> unread(ServerKey known) {
        return switch (known.where()) {
            case FILE, PROPERTY -> OwnedKeys.tooNew(known, spec);
            case JVM -> Optional.of(key + " is a system property of its own: remove it, and add " + asOption());
            case ELSEWHERE -> Optional.of("only clients and tools read " + key + ", not servers: remove it");
        };
    }

    /** The first violation that the key would have in {@code config}. */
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
                .filter(violation -> violation.line() == TRIED.line())
                .map(Violation::message)
                .findFirst();
    }

    /** The spec with the key in {@code config}. Other settings that need a correction are left out, so that corrections do not recurse. */
    private Mapping corrected() {
        Map<String, Field> config = new LinkedHashMap<>();
        spec.mapping("config").ifPresent(written -> config.putAll(written.fields()));
        config.keySet().removeIf(other -> !OwnedKeys.known(other));
        config.put(key, new Field(TRIED, new Scalar(TRIED, value, ScalarKind.STRING)));
        Map<String, Field> fields = new LinkedHashMap<>(spec.fields());
        fields.put("config", new Field(spec.location(), new Mapping(spec.location(), config)));
        fields.remove("jvm");
        return new Mapping(spec.location(), fields);
    }

    private static String furthermore(String advice, String rejection) {
        return (advice.endsWith("?") ? " " : ". ")
                + (rejection.startsWith("must ") ? "Its value " : "But then ")
                + rejection;
    }
}
