package dev.ensembled.git.history;

import java.io.IOException;
import java.util.Optional;
import org.eclipse.jgit.lib.ObjectId;

/**
 * Whether one commit is a descendant of another.
 *
 * @param proven whether a chain of commits connects the two; commit ids are hashes, so the chain cannot be forged
 * @param unknown why descent could be neither proven nor ruled out; empty otherwise
 */
public record Descent(boolean proven, Optional<String> unknown) {
    public static final Descent PROVEN = new Descent(true, Optional.empty());
    public static final Descent EXCLUDED = new Descent(false, Optional.empty());

    public static Descent unknown(String reason) {
        return new Descent(false, Optional.of(reason));
    }

    /** Determines whether one commit is a descendant of another. */
    public interface Proof {
        /**
         * Examines the history.
         *
         * @throws IOException if the history cannot be examined now; the caller retries
         */
        Descent of(ObjectId commit, ObjectId ancestor) throws IOException;
    }
}
