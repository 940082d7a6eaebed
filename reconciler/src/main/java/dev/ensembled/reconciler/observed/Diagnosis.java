package dev.ensembled.reconciler.observed;

import java.util.Optional;
import java.util.regex.MatchResult;

/**
 * Why one server does not serve, by its log.
 *
 * @param signature the text in the log that reveals the cause
 * @param remedy what a person does, with the value or the command for this server
 */
public record Diagnosis(Cause cause, String signature, String remedy) {

    /** The shell commands of a platform that repair one server. They delete nothing. */
    public interface Commands {
        /** Moves a transaction log out of the database of a server that does not start. */
        String moveLogAside(String fileName);

        /** Renames the directory of the snapshots and restarts the server, which then finds no data. */
        String moveDataAsideAndRestart();

        /** Returns how to give the server's volumes to an owner, which is written as {@code UID:GID}. */
        String changeOwner(String owner);
    }

    /** Returns what the last output of a server that has ended reveals. */
    public static Optional<Diagnosis> ofExit(String output, Commands commands) {
        return Cause.in(output).flatMap(cause -> of(cause, output, commands));
    }

    /**
     * Returns why a running server cannot sync with the leader, by its recent log. Other signatures do not count there: a server
     * that goes on running may have logged them about anything, such as a socket.
     */
    public static Optional<Diagnosis> ofSync(String recentLog, Commands commands) {
        return of(Cause.RECORD_TOO_LARGE, recentLog, commands).or(() -> of(Cause.EPOCH_AHEAD, recentLog, commands));
    }

    private static Optional<Diagnosis> of(Cause cause, String log, Commands commands) {
        return cause.find(log)
                .map(found -> new Diagnosis(
                        cause, found.group(), cause.remedy().replace("%s", value(cause, found, commands))));
    }

    private static String value(Cause cause, MatchResult found, Commands commands) {
        return switch (cause) {
            case RECORD_TOO_LARGE -> Long.toString(2 * Long.highestOneBit(Long.parseLong(found.group(1))));
            case LOG_OF_ZEROS -> commands.moveLogAside(found.group(1));
            case EPOCH_AHEAD -> commands.moveDataAsideAndRestart();
            case WRONG_OWNER -> commands.changeOwner(found.group(1));
            case HEAP_FULL, DISK_FULL, DISK_INACCESSIBLE -> "";
        };
    }
}
