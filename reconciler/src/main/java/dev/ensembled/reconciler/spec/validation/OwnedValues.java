package dev.ensembled.reconciler.spec.validation;

import static java.util.Map.entry;

import dev.ensembled.reconciler.spec.model.MetricsSpec;
import dev.ensembled.reconciler.spec.model.TlsSpec.ClientTls;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Mapping;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Scalar;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The values of the zoo.cfg keys that ensembled owns. A spec may repeat these values, which happens when a zoo.cfg is
 * copied from an application's manual. The reader then drops the key, so that it causes no restart and does not affect
 * local mode, where paths and ports differ.
 */
public final class OwnedValues {
    private static final Map<String, String> FIXED = Map.ofEntries(
            entry("dataDir", "/data"),
            entry("datadir.autocreate", "true"),
            entry("db.autocreate", "false"),
            entry("electionAlg", "3"),
            entry("electionPortBindRetry", "0"),
            entry("leaderServes", "yes"),
            entry("quorumListenOnAllIPs", "true"),
            entry("reconfigEnabled", "true"),
            entry("skipACL", "no"),
            entry("snapshot.trust.empty", "false"),
            entry("standaloneEnabled", "false"));

    private OwnedValues() {}

    /** Whether a key of {@code config} only repeats what ensembled sets. */
    public static boolean isRepeated(String key, Mapping spec) {
        return of(key, spec)
                .flatMap(own -> spec.scalar("config", key)
                        .filter(given -> normalize(given.text()).equals(normalize(own))))
                .isPresent();
    }

    /** Returns the value of an owned key; empty if the key is not set or has no single value. */
    public static Optional<String> of(String key, Mapping spec) {
        boolean sharesVolume = spec.mapping("adopt").isPresent()
                && spec.mapping("adopt", "log").isEmpty();
        return switch (key) {
            case "dataLogDir" -> Optional.of(sharesVolume ? "/data" : "/datalog");
            case "clientPort" ->
                Optional.of(text(spec, "2181", "adopt", "ports", "client"))
                        .filter(port -> !text(spec, "false", "tls", "client", "required")
                                .equals("true"));
            case "secureClientPort" ->
                spec.mapping("tls", "client").map(tls -> text(tls, String.valueOf(ClientTls.DEFAULT_PORT), "port"));
            case "sslQuorum" -> Optional.of(text(spec, "false", "tls", "quorum"));
            case "metricsProvider.className" -> spec.mapping("metrics").map(metrics -> MetricsSpec.PROVIDER);
            case "metricsProvider.httpHost" -> spec.mapping("metrics").map(metrics -> "0.0.0.0");
            case "metricsProvider.httpPort" ->
                spec.mapping("metrics").map(metrics -> text(metrics, String.valueOf(MetricsSpec.DEFAULT_PORT), "port"));
            default -> Optional.ofNullable(FIXED.get(key));
        };
    }

    private static String text(Mapping mapping, String defaultValue, String... path) {
        return mapping.scalar(path).map(Scalar::text).orElse(defaultValue);
    }

    /** Treats yes and no as booleans, because kubectl turns an unquoted yes into true. */
    private static String normalize(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "yes", "true" -> "true";
            case "no", "false" -> "false";
            default -> value;
        };
    }
}
