package io.rollcall.testing.process;

import java.net.URI;

/**
 * A real registry that a test can kill, empty and restart at the same address. Implementations delegate most of the
 * work to {@link ServerProcess}. Not thread-safe.
 */
public interface RegistryServer extends AutoCloseable {

    /**
     * Returns the registry's loopback URL, including the port. The URL must set the shortest lease and polling interval
     * that the backend supports. With more than a few seconds, the tests time out.
     */
    URI uri();

    /** Kills the server, like {@code kill -9}. */
    void kill();

    /** Restarts the server with its previous data, and waits until it responds. */
    void restart();

    /** Restarts the server without data, and waits until it responds. */
    void restartEmpty();

    /** Returns whether a registration survives {@link #kill()} and {@link #restart()}. */
    boolean keepsData();

    /** Returns whether clients need this server for each request. Returns false for a mere peer, as with gossip. */
    default boolean isNeeded() {
        return true;
    }

    /** Returns whether instances with different ids may have the same host and port. */
    default boolean holdsSeveralEntriesPerAddress() {
        return true;
    }

    /**
     * Writes an invalid entry for {@code service}, as a third-party tool or an operator might. Callers must still
     * discover all valid instances.
     */
    void addIllegalEntry(String service);

    @Override
    void close();
}
