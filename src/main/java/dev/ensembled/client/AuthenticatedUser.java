package dev.ensembled.client;

import dev.ensembled.reconciler.spec.model.EnsembleId;

/** A logged-in user. The platform authorizes each of the user's reads and requests. Implementations are thread-safe. */
public interface AuthenticatedUser extends AutoCloseable {
    /** The user's name on the platform. */
    String name();

    /**
     * Whether the user may make requests for an ensemble.
     *
     * @throws TargetException if the platform is unavailable
     */
    boolean mayRequest(EnsembleId id);

    /**
     * Returns the ensembles of a namespace, accessed with this user's permissions. Closing the user closes them too.
     */
    Ensembles ensembles(String namespace);

    /** Discards the token. */
    @Override
    void close();
}
