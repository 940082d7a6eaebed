package dev.ensembled.reconciler.observed;

import static java.util.stream.Collectors.joining;

import java.util.regex.Pattern;

/** Picks from a server's output what a reason may quote. The end of a log often shows no error, and would only hide the real cause. */
public final class ErrorLines {
    private static final Pattern ROUTINE_ENTRY = Pattern.compile(" - (TRACE|DEBUG|INFO|WARN) +\\[");
    private static final Pattern ERROR = Pattern.compile("\\b(ERROR|FATAL)\\b|Error\\b|^Exception in thread");

    private ErrorLines() {}

    /** Whether the text has entries of ZooKeeper's log that report no error. */
    public static boolean areMixedWithRoutine(String output) {
        return ROUTINE_ENTRY.matcher(output).find();
    }

    /** Returns the lines that report an error; an empty text if there are none. */
    public static String of(String output) {
        return output.lines()
                .filter(line ->
                        Cause.in(line).isPresent() || (ERROR.matcher(line).find() && !areMixedWithRoutine(line)))
                .collect(joining("\n"));
    }
}
