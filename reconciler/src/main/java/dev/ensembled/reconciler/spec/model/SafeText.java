package dev.ensembled.reconciler.spec.model;

import java.util.regex.Pattern;

/**
 * Sanitizes untrusted text, such as a file name or a commit message, for logs, terminals, the web UI and the status.
 * The result is a single line that cannot move the cursor, set colors, change the writing direction or hide characters.
 */
public final class SafeText {
    /** Control and format characters, line and paragraph separators, and unpaired surrogates. */
    private static final Pattern UNSAFE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\\p{Cs}]");

    private SafeText() {}

    /** Replaces each unsafe character with a question mark. */
    public static String of(String text) {
        return text == null ? "" : UNSAFE.matcher(text).replaceAll("?");
    }
}
