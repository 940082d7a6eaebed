package dev.ensembled.reconciler.observed;

import java.util.Optional;
import java.util.regex.MatchResult;

/**
 * Why a server does not serve, according to its log.
 *
 * @param signature the log text that identifies the cause
 * @param remedy what the user should do, including the value or command for this server
 */
public record Diagnosis(Cause cause, String signature, String remedy) {

    /** A platform's shell commands for repairing one server. None of them deletes data. */
    public interface Commands {
        /** Moves a transaction log out of the database of a server that does not start. */
        String moveLogAside(String fileName);

        /** Renames the snapshot directory and restarts the server, which then starts without data. */
        String moveDataAsideAndRestart();

        /** Changes the owner of the server's volumes to the given {@code UID:GID}. */
        String changeOwner(String owner);
    }

    /** Diagnoses a server that has exited, from its last output. */
    public static Optional<Diagnosis> ofExit(String output, Commands commands) {
        return Cause.in(output).flatMap(cause -> of(cause, output, commands));
    }

    /**
     * Diagnoses a running server that cannot sync with the leader, from its recent log. Only two causes are considered:
     * a running server may log the other signatures for unrelated reasons, such as a socket error.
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
