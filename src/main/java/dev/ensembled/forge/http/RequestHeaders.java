package dev.ensembled.forge.http;

import dev.ensembled.forge.api.ForgeFailedException;
import java.util.Map;

/** The headers sent with each request, for authentication and to select the API version. */
public interface RequestHeaders {
    /**
     * Returns the currently valid headers.
     *
     * @throws ForgeFailedException if the credentials cannot be read or obtained
     */
    Map<String, String> current() throws ForgeFailedException;

    /**
     * Called when the provider rejects the credentials.
     *
     * @return whether {@link #current()} may now return different credentials, so that a retry is worthwhile
     */
    default boolean renew() {
        return false;
    }
}
