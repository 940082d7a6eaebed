package dev.ensembled.reconciler.spec.validation.server;

import dev.ensembled.reconciler.spec.validation.Findings;
import dev.ensembled.reconciler.spec.validation.Intent;
import dev.ensembled.reconciler.spec.validation.Policy.JvmOptions;
import dev.ensembled.reconciler.spec.validation.SpecRule;
import dev.ensembled.reconciler.spec.validation.Suggestion;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Mapping;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Scalar;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects {@code -XX:} options that prevent the JVM from starting, such as the GC logging options of Java 8. They are
 * errors if the image has Java 17, as the official images do since 3.8.4 and 3.9.2, and warnings otherwise.
 */
public final class JavaOptionsRule implements SpecRule {
    private static final Pattern OFFICIAL = Pattern.compile("((docker\\.io/)?library/)?zookeeper:.*");
    private static final Pattern BEFORE_JAVA_17 = Pattern.compile("3\\.8\\.[0-3]|3\\.9\\.[01]");
    private static final Pattern OPTION = Pattern.compile("-XX:([+-]?)(\\w+).*");
    private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC");
    private static final String EXPERIMENTAL = "-XX:+UnlockExperimentalVMOptions";
    private static final String DIAGNOSTIC = "-XX:+UnlockDiagnosticVMOptions";
    private static final String IGNORE = "-XX:+IgnoreUnrecognizedVMOptions";

    /** Maps each option's name to the rest of its line in {@code java-17-options.txt}. */
    private static final Map<String, String> KNOWN = load();

    private final JvmRule jvmRule;

    public JavaOptionsRule(JvmOptions accepted) {
        this.jvmRule = new JvmRule(accepted);
    }

    private static Map<String, String> load() {
        Map<String, String> known = new HashMap<>();
        try (InputStream in = JavaOptionsRule.class.getResourceAsStream("java-17-options.txt")) {
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(line -> line.split(" ", 3))
                    .forEach(words -> known.put(words[1], words[0] + (words.length > 2 ? " " + words[2] : "")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return known;
    }

    @Override
    public void check(Mapping spec, Findings findings) {
        List<Scalar> options = spec.items("jvm", "options").stream()
                .filter(Scalar.class::isInstance)
                .map(Scalar.class::cast)
                .toList();
        List<String> texts = options.stream().map(Scalar::text).toList();
        if (texts.contains(IGNORE)) {
            return;
        }
        for (int index = 0; index < texts.size(); index++) {
            Scalar option = options.get(index);
            String field = "spec.jvm.options[" + index + "]";
            findError(texts.get(index), texts.subList(0, index)).ifPresent(text -> {
                if (hasJava17(spec)) {
                    findings.violation(option.location(), field, text);
                } else {
                    findings.note(option.location(), field, text + ". The image may have a different Java version");
                }
            });
        }
    }

    private boolean isAccepted(String correction, List<String> before) {
        return jvmRule.findError(correction).isEmpty()
                && findError(correction, before).isEmpty();
    }

    private static boolean hasJava17(Mapping spec) {
        return spec.scalar("version")
                        .filter(version ->
                                BEFORE_JAVA_17.matcher(version.text()).matches())
                        .isEmpty()
                && spec.scalar("image")
                        .filter(image -> !OFFICIAL.matcher(image.text()).matches())
                        .isEmpty();
    }

    private Optional<String> findError(String option, List<String> before) {
        Matcher parts = OPTION.matcher(option);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String name = parts.group(2);
        String known = KNOWN.get(name);
        if (known == null) {
            String unknown = "Java 17 does not know " + name + ", and would not start: ";
            return Optional.of(Suggestion.closest(name, KNOWN.keySet())
                    .filter(suggestion ->
                            isAccepted("-XX:" + parts.group(1) + suggestion + option.substring(parts.end(2)), before))
                    .map(suggestion -> unknown + "did you mean " + suggestion + "?")
                    .orElseGet(() -> Intent.explained(unknown + "remove it", option)));
        }
        boolean isSwitch = known.startsWith("switch");
        if (isSwitch == parts.group(1).isEmpty()) {
            String form = isSwitch ? "+" + name + " or -XX:-" + name : name + "=VALUE";
            return Optional.of(
                    isAccepted("-XX:" + (isSwitch ? "+" + name : name + "=1"), before)
                            ? "must be written as -XX:" + form
                            : "Java would not start with " + name + (isSwitch ? " without + or -" : " as a switch")
                                    + ": remove it");
        }
        Optional<String> other = before.stream()
                .filter(earlier ->
                        !earlier.equals(option) && COLLECTOR.matcher(earlier).matches())
                .findFirst();
        if (other.isPresent() && COLLECTOR.matcher(option).matches()) {
            return Optional.of("Java would not start with two collectors: remove it, or " + other.get());
        }
        if (known.endsWith("experimental") && !before.contains(EXPERIMENTAL)) {
            return Optional.of(
                    "Java would not start with this experimental option alone: add " + EXPERIMENTAL + " before it");
        }
        // Any other diagnostic option is rejected by JvmRule, or allowed by the policy.
        return known.endsWith("diagnostic")
                        && !before.contains(DIAGNOSTIC)
                        && SafeJvmOptions.findError(option).isEmpty()
                ? Optional.of("Java would not start with this diagnostic option alone: remove it, or add " + DIAGNOSTIC
                        + " before it if the daemon's policy allows that (ENSEMBLED_JVM_OPTIONS=any)")
                : Optional.empty();
    }
}
