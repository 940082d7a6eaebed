package dev.ensembled.local.process;

import java.io.File;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The record of a server process, stored beside its data, by which another daemon identifies the process.
 *
 * @param uid the UID of this instance, which is also on the command line of the process
 * @param pid the process id; null from just before the process is started until the process id is known
 * @param started the time at which the process started according to the system; null where the system does not report it
 * @param created the time at which this instance was created
 */
public record ProcessRecord(
        String uid, Long pid, Instant started, Instant created, String revision, Map<String, String> aspects) {

    private static final Pattern UID = Pattern.compile(Pattern.quote(ServerCommand.marker("")) + "(\\S+)");
    private static final Pattern PLACE =
            Pattern.compile(Pattern.quote(ServerCommand.place(Path.of(""))) + "(/.*?) -Xmx");

    public ProcessRecord {
        Objects.requireNonNull(uid, "uid");
        Objects.requireNonNull(created, "created");
        Objects.requireNonNull(revision, "revision");
        aspects = Map.copyOf(aspects);
    }

    /**
     * Finds, by its command line, a server that runs in a directory and has no readable record. Its revision is unknown, so
     * it is an outdated member; it is more important to know that it runs.
     */
    static Optional<ProcessRecord> foundIn(Path dir, Instant now) {
        return runningBelow(dir)
                .flatMap(process -> uidOf(process).stream()
                        .map(uid -> new ProcessRecord(
                                uid,
                                process.pid(),
                                process.info().startInstant().orElse(null),
                                process.info().startInstant().orElse(now),
                                "",
                                Map.of())))
                .findFirst();
    }

    /** The server processes of a directory or of its subdirectories, regardless of which process started them. */
    public static Stream<ProcessHandle> runningBelow(Path dir) {
        return ProcessHandle.allProcesses().filter(process -> process.info()
                .commandLine()
                .filter(line -> line.contains(ServerCommand.place(dir) + " ")
                        || line.contains(ServerCommand.place(dir) + File.separator)
                        // Started by a version that did not put the directory on the command line.
                        || line.endsWith(" " + new ServerDirectory(dir).zooCfg()))
                .isPresent());
    }

    /** The directories in which the servers of all state directories on this machine were started. */
    public static Stream<ServerDirectory> directoriesInUse() {
        return ProcessHandle.allProcesses()
                .flatMap(process -> process.info().commandLine().stream())
                .flatMap(line -> PLACE.matcher(line).results().limit(1))
                .map(place -> new ServerDirectory(Path.of(place.group(1))));
    }

    private static Optional<String> uidOf(ProcessHandle process) {
        Matcher uid = UID.matcher(process.info().commandLine().orElse(""));
        return uid.find() ? Optional.of(uid.group(1)) : Optional.empty();
    }

    /** The record of a new instance, created now. */
    static ProcessRecord fresh(ServerConfiguration target, Instant now) {
        return new ProcessRecord(UUID.randomUUID().toString(), null, null, now, target.revision(), target.aspects());
    }

    /** Whether no process was started for this record, and both records have the same revision. */
    boolean isNotStartedAs(ProcessRecord other) {
        return pid == null && revision.equals(other.revision);
    }

    ProcessRecord startedAs(ProcessHandle process) {
        return new ProcessRecord(
                uid, process.pid(), process.info().startInstant().orElse(null), created, revision, aspects);
    }

    /**
     * The process, if it still runs. A process id alone does not identify a process, because the system reuses it: the
     * process must also have started at the recorded time and have this UID on its command line. If the daemon was killed
     * before it recorded the process id, all processes are searched for the UID.
     */
    Optional<ProcessHandle> running() {
        if (pid == null) {
            return ProcessHandle.allProcesses().filter(this::carriesUid).findFirst();
        }
        return ProcessHandle.of(pid)
                .filter(ProcessHandle::isAlive)
                .filter(process ->
                        Optional.ofNullable(started).equals(process.info().startInstant()))
                .filter(this::carriesUid);
    }

    /** The command line of the process; empty if it does not run. */
    public String commandLine() {
        return Optional.ofNullable(pid)
                .flatMap(ProcessHandle::of)
                .flatMap(process -> process.info().commandLine())
                .orElse("");
    }

    private boolean carriesUid(ProcessHandle process) {
        return process.info()
                .commandLine()
                .filter(line -> line.contains(ServerCommand.marker(uid) + " "))
                .isPresent();
    }
}
