package io.rollcall.registry;

import io.rollcall.model.Experimental;

/**
 * A handle to a running watch of a {@link RegistryBackend}. Implementations must be thread-safe.
 *
 * @since 0.1
 */
@Experimental
public interface Watch extends AutoCloseable {

    /**
     * Stops the watch. No new listener call starts after this method returns, but a call in progress may still
     * complete.
     */
    @Override
    void close();
}
