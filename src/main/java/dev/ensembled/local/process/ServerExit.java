package dev.ensembled.local.process;

import dev.ensembled.reconciler.observed.Cause;
import dev.ensembled.reconciler.observed.ErrorLines;
import dev.ensembled.reconciler.observed.Instance.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a server process has ended by itself, as far as its logs tell.
 *
 * @param reason in one word
 * @param message the line in which the server or its JVM reported the reason; empty if there is none
 * @param disk CORRUPT if the server could not read its data
 */
record ServerExit(String reason, String message, Disk disk) {
    /** The reason of a process that ended because it could not load its data. */
    static final String DISK_CORRUPT = "DiskCorrupt";

    private static final String CANNOT_LOAD = "Unable to load database on disk";

    /**
     * Reads the logs of the server that ran last in a directory.
     *
     * @param repeated whether the server has ended again and again soon after its start
     */
    static ServerExit of(ServerDirectory files, boolean repeated) throws IOException {
        List<String> printed = lines(files.output());
        List<String> errors = lines(files.troubles());
        String reason = repeated ? "CrashLoop" : "Exited";
        List<String> all = Stream.concat(printed.stream(), errors.stream()).toList();
        Optional<Cause> cause = Cause.in(String.join("\n", all));
        if (cause.isPresent()) {
            String line = all.stream()
                    .filter(one -> cause.get().find(one).isPresent())
                    .findFirst()
                    .orElseThrow();
            return new ServerExit(cause.get() == Cause.HEAP_FULL ? SlotState.OUT_OF_MEMORY : reason, line, Disk.FINE);
        }
        if (errors.stream().anyMatch(line -> line.contains(CANNOT_LOAD))) {
            return new ServerExit(DISK_CORRUPT, "ZooKeeper cannot load its data: " + rootCause(errors), Disk.CORRUPT);
        }
        return new ServerExit(reason, lastWords(printed, files), Disk.FINE);
    }

    /** The deepest cause, because the other exceptions only wrap it. */
    private static String rootCause(List<String> errors) {
        return errors.stream()
                .filter(line -> line.startsWith("Caused by: ") || line.matches("[\\w.]+(Exception|Error): .*"))
                .reduce((first, second) -> second)
                .map(line -> line.replaceFirst("^Caused by: ", ""))
                .orElse(CANNOT_LOAD);
    }

    /** A JVM that cannot start prints the reason in its first line; a server logs it in its last line. */
    private static String lastWords(List<String> printed, ServerDirectory files) throws IOException {
        if (!printed.isEmpty()) {
            return printed.get(0);
        }
        List<String> logged = lines(files.serverLog());
        String last = logged.isEmpty() ? "" : logged.get(logged.size() - 1);
        return ErrorLines.areMixedWithRoutine(last) ? ErrorLines.of(last) : last;
    }

    /** Reads a whole file, which is safe because all three are bounded: the output is of one start, and the logs rotate. */
    private static List<String> lines(Path log) throws IOException {
        if (!Files.exists(log)) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> !line.isBlank() && !line.startsWith("\t"))
                    .toList();
        }
    }
}
