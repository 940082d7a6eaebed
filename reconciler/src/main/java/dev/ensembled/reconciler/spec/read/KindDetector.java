package dev.ensembled.reconciler.spec.read;

import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import dev.ensembled.reconciler.spec.validation.Suggestion;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects an ensemble in text that is not read as one: unparsable files, and leftovers of an ensemble in other files.
 * No other class makes this decision.
 *
 * <p>A text can contain an ensemble without being one, such as the CRD or a ConfigMap with an example. There are
 * therefore two checks:
 *
 * <ul>
 *   <li>{@link #isOurs}: a top-level line of the document declares our kind or API group.
 *   <li>{@link #mention}: our kind or API group is declared anywhere, even in nested, quoted or commented text.
 * </ul>
 *
 * <p>Both run in linear time.
 */
final class KindDetector {
    private static final String VALUE =
            "(?:\\b" + ZooKeeperEnsemble.KIND + "\\b|\\b" + Pattern.quote(ZooKeeperEnsemble.GROUP) + "/)";
    private static final Pattern LINE = Pattern.compile(
            "^([ \\t]*)[\"']?(?:kind|apiVersion)[\"']?[ \\t]*:[^\\n#]{0,200}?" + VALUE, Pattern.MULTILINE);
    private static final Pattern ANYWHERE =
            Pattern.compile("\\b(?:kind|apiVersion)[\\\\\"']{0,6}\\s{0,8}:[^\\n]{0,200}?" + VALUE);
    private static final Pattern KIND = Pattern.compile("\\bkind[\"']?[ \\t]*:[ \\t]*[\"']?([A-Za-z]{1,80})");
    private static final Pattern START = Pattern.compile("^---[ \\t]+(?=\\S)");
    private static final Pattern FIRST = Pattern.compile("^([ \\t]*)(?!---(?:\\s|$)|#|%)(\\S\\S?)", Pattern.MULTILINE);

    private KindDetector() {}

    /** Whether a file might contain an ensemble, valid or not. If not, the file need not be parsed. */
    static boolean isPossible(String text) {
        return text.contains(ZooKeeperEnsemble.GROUP + "/")
                || KIND.matcher(text).results().anyMatch(kind -> Suggestion.closest(
                                kind.group(1), Set.of(ZooKeeperEnsemble.KIND))
                        .isPresent());
    }

    /** Whether the text of a document declares our kind or API group at the top level. */
    static boolean isOurs(String text) {
        String document = START.matcher(text).replaceFirst("");
        Matcher first = FIRST.matcher(document);
        if (!first.find()) {
            return false;
        }
        if (first.group(2).startsWith("{") && !first.group(2).equals("{{")) {
            return ANYWHERE.matcher(document).find();
        }
        Matcher line = LINE.matcher(document);
        while (line.find()) {
            if (line.group(1).equals(first.group(1))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the offset at which the text declares our kind or API group, at any nesting level. */
    static OptionalInt mention(String text) {
        Matcher matcher = ANYWHERE.matcher(text);
        return matcher.find() ? OptionalInt.of(matcher.start()) : OptionalInt.empty();
    }
}
