package dev.ensembled.reconciler.spec.validation.server;

import dev.ensembled.reconciler.spec.validation.Findings;
import dev.ensembled.reconciler.spec.validation.Scalars;
import dev.ensembled.reconciler.spec.validation.SpecRule;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Mapping;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Scalar;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Servers that serve only clients with a login serve ensembled, too, which tests each server after its restart and changes the membership.
 *
 * <p>A server that requires a scheme for which it has no authentication provider runs, and never serves. Any other serves a client that has logged in by any of
 * the required schemes.
 */
public final class RequiredLoginRule implements SpecRule {
    private static final String SASL_ONLY = "sessionRequireClientSASLAuth";
    private static final String ENABLED = "enforce.auth.enabled";
    private static final String SCHEMES = "enforce.auth.schemes";
    private static final String SASL = "sasl";
    private static final String X509 = "x509";
    /** Each server has the providers of these, and ensembled always logs in by {@code digest}. */
    private static final Set<String> ALWAYS = Set.of("digest", "ip");

    private static final String USERS = "set spec.credentials.users to true (docs/users.md)";

    @Override
    public void check(Mapping spec, Findings findings) {
        options(spec, findings);
        Optional<Scalar> saslOnly = enabled(spec, SASL_ONLY);
        if (saslOnly.isPresent()) {
            if (!hasUsers(spec)) {
                findings.violation(
                        saslOnly.get().location(),
                        path(SASL_ONLY),
                        "ensembled could not log in by SASL, and no server would serve it: " + USERS);
            }
            return;
        }
        enabled(spec, ENABLED).ifPresent(enabled -> spec.scalar("config", SCHEMES)
                .ifPresentOrElse(
                        schemes -> objection(spec, schemes)
                                .ifPresent(text -> findings.violation(schemes.location(), path(SCHEMES), text)),
                        () -> findings.violation(
                                enabled.location(),
                                path(ENABLED),
                                "no server would serve with it unless " + SCHEMES
                                        + " is set: add it, for example with the value sasl")));
    }

    /** Where a login is required has to be in one place, to be checked. */
    private static void options(Mapping spec, Findings findings) {
        for (SystemProperty property : SystemProperty.of(spec)) {
            property.key()
                    .filter(key -> rejects(property))
                    .map(key -> new Correction(key, property.value(), spec)
                            .advice("set " + key + " in spec.config instead"))
                    .ifPresent(advice -> findings.violation(property.location(), property.field(), advice));
        }
    }

    static boolean rejects(SystemProperty property) {
        return Stream.of(SASL_ONLY, ENABLED, SCHEMES).anyMatch(property::sets)
                && !property.value().isEmpty();
    }

    private static Optional<String> objection(Mapping spec, Scalar value) {
        List<String> schemes =
                Arrays.stream(value.text().split(",", 0)).map(String::trim).toList();
        return schemes.stream()
                .filter(scheme -> !hasProvider(spec, scheme))
                .findFirst()
                .map(RequiredLoginRule::withoutProvider)
                .or(() -> schemes.stream().anyMatch(scheme -> logsIn(spec, scheme))
                        ? Optional.empty()
                        : Optional.of(withoutLogin(schemes)));
    }

    private static boolean hasProvider(Mapping spec, String scheme) {
        boolean own = spec.mapping("config").stream()
                .flatMap(config -> config.fields().keySet().stream())
                .anyMatch(key -> key.startsWith("authProvider."));
        return ALWAYS.contains(scheme)
                || (own && !scheme.isEmpty())
                || (scheme.equals(SASL) && hasUsers(spec))
                || (scheme.equals(X509) && spec.mapping("tls", "client").isPresent());
    }

    private static String withoutProvider(String scheme) {
        String remedy =
                switch (scheme) {
                    case SASL -> USERS;
                    case X509 -> "set spec.tls.client (docs/tls.md)";
                    default -> "use digest, sasl or x509, separated by commas, or set authProvider." + scheme;
                };
        return "no server would serve, since none has an authentication provider for the scheme \"" + scheme + "\": "
                + remedy;
    }

    private static boolean logsIn(Mapping spec, String scheme) {
        return ALWAYS.contains(scheme)
                || (scheme.equals(SASL) && hasUsers(spec))
                || (scheme.equals(X509) && presentsCertificate(spec));
    }

    /** Whether ensembled presents a client certificate to the servers, which it does only where they accept nothing else. */
    private static boolean presentsCertificate(Mapping spec) {
        return spec.scalar("tls", "client", "required").filter(Scalars::isTrue).isPresent()
                && spec.scalar("tls", "client", "authentication")
                        .filter(authentication -> authentication.text().equals("Need"))
                        .isPresent();
    }

    private static String withoutLogin(List<String> schemes) {
        return "ensembled could not log in, and no server would serve it: "
                + (schemes.contains(X509)
                        ? "set required to true and authentication to Need in spec.tls.client, or add sasl and "
                        : "add sasl and ")
                + USERS;
    }

    private static boolean hasUsers(Mapping spec) {
        return spec.scalar("credentials", "users").filter(Scalars::isTrue).isPresent();
    }

    /** As ZooKeeper reads it: a string is as good as a boolean. */
    private static Optional<Scalar> enabled(Mapping spec, String key) {
        return spec.scalar("config", key).filter(value -> value.text().equalsIgnoreCase("true"));
    }

    private static String path(String key) {
        return "spec.config." + key;
    }
}
