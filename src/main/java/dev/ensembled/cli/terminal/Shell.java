package dev.ensembled.cli.terminal;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Formats commands that the user can paste into a shell. */
final class Shell {
    private static final Pattern PLAIN = Pattern.compile("[\\w@%+=:,./-]+");

    private Shell() {}

    /**
     * Returns a command that starts this program from any directory: its name if it is on the PATH, or else its
     * launcher's path.
     */
    static String program() {
        String name = System.getProperty("ensembled.program", "ensembled");
        boolean onPath = Stream.of(
                        Optional.ofNullable(System.getenv("PATH")).orElse("").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, name.replace(' ', '-'))));
        Path home = Path.of(System.getProperty("ensembled.home", "."));
        return onPath
                ? name
                : Stream.of(home.resolve("bin").resolve("ensembled"), home.resolve("ensembled"))
                        .filter(Files::isExecutable)
                        .findFirst()
                        .map(launcher ->
                                quote(launcher.toAbsolutePath().normalize().toString()))
                        .orElse(name);
    }

    /** Quotes a string as one shell word, if necessary. */
    static String quote(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
