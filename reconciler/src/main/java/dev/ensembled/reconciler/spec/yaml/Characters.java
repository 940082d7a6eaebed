package dev.ensembled.reconciler.spec.yaml;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Characters that people do not see, and what is wrong with them.
 *
 * <p>Refuses characters that a YAML escape can produce but that are lost or misread on the way to a server: halves of
 * surrogate pairs, which no encoding can hold, and control characters other than tabs and line breaks.
 */
public final class Characters {
    /** Look like a space or like nothing, and are ordinary letters to YAML. Web pages and word processors insert them. */
    static final String SPACES = "[\\p{Z}\\p{Cf}&&[^ ]]";

    private static final Pattern INVISIBLE = Pattern.compile(SPACES);
    private static final Pattern NUMBER = Pattern.compile(SPACES + "*+-?[0-9][0-9.]*+" + SPACES + "*+");
    private static final Pattern AT_AN_END = Pattern.compile("^" + SPACES + "|" + SPACES + "$");

    private Characters() {}

    /** The text with such characters as their numbers, for messages. */
    public static String visible(String text) {
        return INVISIBLE.matcher(text).replaceAll(found -> "<U+%04X>"
                .formatted(found.group().codePointAt(0)));
    }

    /** Names the first such character of a value; empty if it has none. */
    public static Optional<String> invisibleIn(String value) {
        return INVISIBLE
                .matcher(value)
                .results()
                .findFirst()
                .map(found -> found.group().codePointAt(0))
                .map(code -> "the value has the invisible character U+%04X (%s)"
                        .formatted(code, Character.getName(code).toLowerCase(Locale.ROOT)));
    }

    /** What is wrong with such a character, or a wide colon, where YAML needs an ordinary one. */
    static String misplaced(int character) {
        return "this is not an ordinary space or colon, but U+%04X (%s): type it again"
                .formatted(character, Character.getName(character).toLowerCase(Locale.ROOT));
    }

    /** What is wrong with the name of a field or a number that has such a character at an end. */
    static Optional<String> objectionAtAnEnd(String text) {
        Matcher found = AT_AN_END.matcher(text);
        return found.find()
                ? Optional.of("there is the character U+%04X at an end, which cannot be seen: remove it"
                        .formatted(text.codePointAt(found.start())))
                : Optional.empty();
    }

    /** Whether a text would be a number without such characters. */
    static boolean isNumber(String text) {
        return NUMBER.matcher(text).matches();
    }

    static Optional<String> objection(String text) {
        return text.codePoints()
                .filter(Characters::isRefused)
                .mapToObj(code -> "the character U+%04X is not allowed in a value: remove it".formatted(code))
                .findFirst();
    }

    /**
     * Whether a code point is refused. The stream combines a proper pair into one code point, so that a surrogate here
     * is half of a pair.
     */
    private static boolean isRefused(int code) {
        boolean control = Character.getType(code) == Character.CONTROL && code != '\t' && code != '\n' && code != '\r';
        return control || Character.getType(code) == Character.SURROGATE;
    }
}
