package dev.ensembled.cli.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.ensembled.common.Redaction;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Redacts possible secrets from the texts and objects of a report. In places where users tend to put secrets
 * (annotations, environment variables, arguments and system properties), only values that are known to be harmless are
 * kept. A value that is redacted there is also redacted from all other texts, since servers log how they were started.
 */
final class Secrets {
    static final String MASK = "***";

    private static final String SENSITIVE_WORD =
            "(?:passw(?:or)?d|passphrase|pwd|secret|token|api[_-]?key|credential|private[_-]?key|authorization|superdigest)";
    private static final Pattern SENSITIVE_NAME = Pattern.compile("(?i).*" + SENSITIVE_WORD + ".*");

    /** Fields that are named like secrets, but hold only a reference or a flag. */
    private static final Set<String> HARMLESS_FIELDS =
            Set.of("secretName", "credentialsSecret", "automountServiceAccountToken");

    private static final Set<String> SECRET_DATA_FIELDS = Set.of("data", "stringData");

    private static final List<String> PLAIN_ANNOTATIONS = List.of(
            "ensembled.dev/",
            "deployment.kubernetes.io/revision",
            "pv.kubernetes.io/",
            "volume.kubernetes.io/",
            "volume.beta.kubernetes.io/");
    private static final String VALUE = "(?:\"[^\"]*\"|'[^']*'|[^\\s\"']+)";

    private static final Pattern PEM =
            Pattern.compile("-----BEGIN [A-Z0-9 ]+-----.*?(?:-----END [A-Z0-9 ]+-----|\\z)", Pattern.DOTALL);
    private static final Pattern ASSIGNED = Pattern.compile("(?i)([\\w.-]*" + SENSITIVE_WORD
            + "[\\w.-]*[\"']?\\s*(?:=|:(?!/))\\s*)(?:(?:bearer|basic|digest)\\s+)?" + VALUE);
    private static final Pattern SCHEME = Pattern.compile("(?i)\\b(bearer|basic)\\s+[\\w+/.=~-]{8,}");
    private static final Pattern SUPER_USER = Pattern.compile("\\bsuper:[\\w+/=]{8,}");
    private static final Pattern KNOWN_FORM = Pattern.compile("\\beyJ[\\w-]+\\.[\\w-]+(?:\\.[\\w-]*)?"
            + "|\\b(?:gh[oprsu]_|github_pat_|glpat-|xox[a-z]-|AKIA)[\\w-]{8,}");
    /** Matches tokens in URL paths, as notification receivers use them, but not commit ids. */
    private static final Pattern IN_PATH = Pattern.compile(
            "(?<=/)(?![0-9a-f]{40}\\b)(?=[\\w~-]*[0-9])(?=[\\w~-]*[A-Za-z])[\\w~-]{20,}(?![\\w~-]|\\.\\w)");

    private static final Pattern URL = Pattern.compile("\\bhttps?://[^\\s\"'<>`]+");
    private static final Pattern PROPERTY =
            Pattern.compile("-D(?!zookeeper\\.|java\\.|jdk\\.|jute\\.|sun\\.|user\\.)([\\w.$-]+)=\\S+");
    private static final Pattern AGENT = Pattern.compile("(-(?:javaagent|agentlib|agentpath):[^\\s=]+)=\\S+");

    /**
     * Limits which values are redacted everywhere. Redacting plain numbers or paths would make other texts unreadable.
     */
    private static final Pattern LIKE_A_SECRET = Pattern.compile("(?=.*\\d)(?=.*[A-Za-z])[^\\s/]{8,}");

    private final Set<String> removed = new HashSet<>();

    /** Marks a value for redaction from every text. */
    void learn(String value) {
        if (value.length() >= 6) {
            removed.add(value);
        }
    }

    /** Redacts everything in a text that looks like a secret. */
    String text(String text) {
        String result = PEM.matcher(text).replaceAll(MASK);
        result = URL.matcher(Redaction.text(result))
                .replaceAll(url -> java.util.regex.Matcher.quoteReplacement(
                        IN_PATH.matcher(url.group()).replaceAll(MASK)));
        result = PROPERTY.matcher(result).replaceAll("-D$1=" + MASK);
        result = AGENT.matcher(result).replaceAll("$1=" + MASK);
        result = ASSIGNED.matcher(result).replaceAll("$1" + MASK);
        result = SCHEME.matcher(result).replaceAll("$1 " + MASK);
        result = SUPER_USER.matcher(result).replaceAll("super:" + MASK);
        return KNOWN_FORM.matcher(result).replaceAll(MASK);
    }

    /** Redacts the values that were found elsewhere. Call this after everything has been read. */
    String redactLearned(String text) {
        String result = text;
        for (String value : removed.stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList()) {
            result = result.replace(value, MASK);
        }
        return result;
    }

    /** Redacts possible secrets from a Kubernetes object, or from a part of one. */
    JsonNode object(JsonNode tree) {
        if (tree.isTextual()) {
            return TextNode.valueOf(text(tree.asText()));
        }
        if (tree instanceof ArrayNode items) {
            ArrayNode kept = JsonNodeFactory.instance.arrayNode();
            items.forEach(item -> kept.add(object(item)));
            return kept;
        }
        if (!(tree instanceof ObjectNode fields)) {
            return tree;
        }
        ObjectNode kept = JsonNodeFactory.instance.objectNode();
        boolean secret = fields.path("kind").asText().equals("Secret");
        fields.properties().forEach(field -> {
            String name = field.getKey();
            if (!name.equals("managedFields") && !(secret && SECRET_DATA_FIELDS.contains(name))) {
                kept.set(name, field(name, field.getValue()));
            }
        });
        return kept;
    }

    private JsonNode field(String name, JsonNode value) {
        return switch (name) {
            case "annotations" -> annotations(value);
            case "env", "httpHeaders" -> variables(value);
            // Masked entirely, because a password may be a separate argument after its option
            case "command", "args" -> masked(value);
            default ->
                value.isTextual() && SENSITIVE_NAME.matcher(name).matches() && !HARMLESS_FIELDS.contains(name)
                        ? masked(value)
                        : object(value);
        };
    }

    private JsonNode annotations(JsonNode all) {
        ObjectNode kept = JsonNodeFactory.instance.objectNode();
        all.properties().forEach(annotation -> {
            boolean plain = PLAIN_ANNOTATIONS.stream().anyMatch(annotation.getKey()::startsWith);
            kept.set(annotation.getKey(), plain ? object(annotation.getValue()) : TextNode.valueOf(MASK));
        });
        return kept;
    }

    /** Keeps the daemon's own settings, and references to Secrets, which contain no values. */
    private JsonNode variables(JsonNode all) {
        ArrayNode kept = JsonNodeFactory.instance.arrayNode();
        all.forEach(variable -> {
            String name = variable.path("name").asText();
            boolean setting = name.startsWith("ENSEMBLED_")
                    && !SENSITIVE_NAME.matcher(name).matches();
            ObjectNode copy = variable.deepCopy();
            if (copy.has("value")) {
                copy.set("value", setting ? object(copy.get("value")) : masked(copy.get("value")));
            }
            kept.add(copy);
        });
        return kept;
    }

    private JsonNode masked(JsonNode value) {
        if (value.isTextual() && LIKE_A_SECRET.matcher(value.asText()).matches()) {
            learn(value.asText());
        }
        value.forEach(this::masked);
        return TextNode.valueOf(MASK);
    }
}
