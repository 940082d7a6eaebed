package dev.ensembled.reconciler.spec.validation.server;

import static dev.ensembled.reconciler.spec.validation.server.SystemProperty.PREFIX;

import dev.ensembled.reconciler.spec.validation.Findings;
import dev.ensembled.reconciler.spec.validation.Intent;
import dev.ensembled.reconciler.spec.validation.OwnedValues;
import dev.ensembled.reconciler.spec.validation.Scalars;
import dev.ensembled.reconciler.spec.validation.SpecRule;
import dev.ensembled.reconciler.spec.validation.server.ServerKeys.ServerKey;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Field;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Mapping;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Scalar;
import dev.ensembled.reconciler.spec.yaml.YamlNode.ScalarKind;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The keys and values of {@code config}. Keys that ensembled owns are refused unless they have its value, as are obvious typos;
 * other unknown keys are passed on, because ZooKeeper turns them into system properties.
 */
public final class ZooCfgRule implements SpecRule {
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");
    private static final Pattern UNSAFE = Pattern.compile("[\\p{Cntrl}\\u0085\\u2028\\u2029\\\\]");
    /** The schema refuses more keys. */
    private static final int MAX_KEYS = 256;

    private static final long DEFAULT_TICK_MILLIS = 2000;
    private static final Duration LONG_INIT_LIMIT = Duration.ofMinutes(5);

    @Override
    public void check(Mapping spec, Findings findings) {
        Optional<Mapping> config =
                spec.mapping("config").filter(mapping -> mapping.fields().size() <= MAX_KEYS);
        config.ifPresent(mapping -> mapping.fields().forEach((key, field) -> {
            if (!OwnedValues.isRepeated(key, spec)) {
                key(key, field, spec, findings);
                value(key, field, findings);
            }
        }));
        config.ifPresent(mapping -> sessionTimeouts(mapping, findings));
        config.ifPresent(mapping -> initLimit(mapping, findings));
    }

    private static void key(String key, Field field, Mapping spec, Findings findings) {
        String path = "spec.config." + key;
        Optional<String> owned = OwnedKeys.whyOwned(key);
        if (owned.isPresent()) {
            String accepted =
                    OwnedValues.of(key, spec).map(", or set it to "::concat).orElse("");
            findings.violation(field.key(), path, "ensembled owns this key: " + owned.get() + ". Remove it" + accepted);
        } else if (!KEY.matcher(key).matches()
                || !KEY.matcher(withoutPrefix(key)).matches()) {
            findings.violation(field.key(), path, "must consist of letters, digits, dots, dashes and underscores");
        } else if (key.startsWith(PREFIX)) {
            findings.violation(field.key(), path, prefixed(withoutPrefix(key), text(field), spec));
        } else if (ServerKeys.of(key).isPresent()) {
            read(ServerKeys.of(key).get(), field, spec, findings);
        } else if (!OwnedKeys.known(key)) {
            unknown(key, field, spec, findings);
        }
    }

    private static String withoutPrefix(String key) {
        return key.replaceFirst("^(zookeeper\\.)+", "");
    }

    private static String text(Field field) {
        return field.value() instanceof Scalar value ? value.text() : "";
    }

    private static String prefixed(String name, String value, Mapping spec) {
        boolean exact = OwnedKeys.known(name)
                || ServerKeys.of(name).isPresent()
                || OwnedKeys.whyOwned(name).isPresent();
        Optional<String> meant =
                exact ? Optional.of(name) : Correction.meant(name).or(() -> Correction.meantProperty(name));
        if (meant.isEmpty() && Intent.of(name).isPresent()) {
            return Intent.explained("has no effect in zoo.cfg: remove it", name);
        }
        String key = meant.orElse(name);
        return new Correction(key, value, spec)
                .advice("must be " + key + ": ZooKeeper adds the prefix " + PREFIX + " itself");
    }

    /** Checks a key that is read by some program: whether the server reads it, by way of zoo.cfg, in this version. */
    private static void read(ServerKey key, Field field, Mapping spec, Findings findings) {
        Optional<String> objection =
                switch (key.where()) {
                    case FILE, PROPERTY -> OwnedKeys.tooNew(key, spec);
                    case JVM ->
                        Optional.of("is a system property that zoo.cfg does not set: remove it, and add "
                                + new Correction(key.name(), text(field), spec).asOption());
                    case ELSEWHERE -> Optional.of("is read by clients and tools only, not by servers: remove it");
                };
        objection.ifPresent(text -> findings.violation(field.key(), "spec.config." + key.name(), text));
    }

    private static void unknown(String key, Field field, Mapping spec, Findings findings) {
        String path = "spec.config." + key;
        Optional<Correction> correction = Correction.meant(key).map(meant -> new Correction(meant, text(field), spec));
        if (correction.isEmpty()) {
            String note = Correction.meantProperty(key)
                    .flatMap(meant -> new Correction(meant, text(field), spec).otherAdvice())
                    .orElse("passed on as the system property " + PREFIX + key);
            findings.note(field.key(), path, Intent.explained("unknown to ZooKeeper: " + note, key));
            return;
        }
        String meant = correction.get().key();
        findings.violation(
                field.key(),
                path,
                ServerKeys.ofHeading(key).isPresent()
                        ? "is a heading in the guide of ZooKeeper, not a key: "
                                + correction.get().advice("use " + meant)
                        : "unknown key: " + correction.get().advice("did you mean " + meant + "?"));
    }

    private static void value(String key, Field field, Findings findings) {
        String path = "spec.config." + key;
        if (!(field.value() instanceof Scalar value)) {
            return;
        }
        String text = value.text();
        if (value.kind() == ScalarKind.NULL || text.isBlank()) {
            findings.violation(value.location(), path, "must not be empty: set a value, or remove the key");
        } else if (UNSAFE.matcher(text).find()) {
            findings.violation(
                    value.location(),
                    path,
                    "must be a single line without control characters and backslashes, which start an escape in zoo.cfg");
        } else if (!text.equals(text.strip())) {
            findings.violation(value.location(), path, "must not begin or end with spaces, which zoo.cfg drops");
        } else if (!Scalars.isPlain(value)) {
            findings.violation(
                    value.location(),
                    path,
                    "YAML parsers disagree on the value of " + text
                            + Scalars.hint(value, KeyValues.kind(key).scalar()));
        } else {
            KeyValues.objection(key, text).ifPresent(why -> findings.violation(value.location(), path, why));
            KeyValues.warning(key, text).ifPresent(risk -> findings.note(value.location(), path, risk));
        }
    }

    /** A follower gives up on a new leader that is slow to open its port, and the leader then waits for it until this limit. */
    private static void initLimit(Mapping config, Findings findings) {
        long tick = config.scalar("tickTime")
                .filter(value -> KeyValues.objection("tickTime", value.text()).isEmpty())
                .map(value -> Long.parseLong(value.text()))
                .orElse(DEFAULT_TICK_MILLIS);
        config.scalar("initLimit")
                .filter(value -> KeyValues.objection("initLimit", value.text()).isEmpty())
                .ifPresent(value -> {
                    Duration limit = Duration.ofMillis(tick * Long.parseLong(value.text()));
                    if (limit.compareTo(LONG_INIT_LIMIT) > 0) {
                        findings.note(
                                value.location(),
                                "spec.config.initLimit",
                                "after a failed election, a server can stay out of service for " + limit.toMinutes()
                                        + " minutes: lower it, unless the data needs that long to sync");
                    }
                });
    }

    private static void sessionTimeouts(Mapping config, Findings findings) {
        Optional<BigInteger> least = config.scalar("minSessionTimeout").flatMap(Scalars::integer);
        Optional<BigInteger> most = config.scalar("maxSessionTimeout").flatMap(Scalars::integer);
        if (least.isPresent() && most.isPresent() && least.get().compareTo(most.get()) > 0) {
            findings.violation(
                    config.scalar("minSessionTimeout").orElseThrow().location(),
                    "spec.config.minSessionTimeout",
                    "must not be greater than maxSessionTimeout (" + most.get() + ")");
        }
    }
}
