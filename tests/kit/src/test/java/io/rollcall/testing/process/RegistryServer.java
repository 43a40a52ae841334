package io.rollcall.testing.process;

import java.net.URI;

/**
 * A real registry that a test kills, empties and starts again at the same address. {@link ServerProcess} does most of
 * it. Not threadsafe.
 */
public interface RegistryServer extends AutoCloseable {

    /**
     * Its URL on loopback, with a port, and with the shortest lease and the shortest interval of polling that its
     * backend offers: a few seconds, or the tests wait in vain.
     */
    URI uri();

    /** Ends it as kill -9 does. */
    void kill();

    /** Starts it again with the data that it had, and returns when it responds. */
    void restart();

    /** Starts it again without data, and returns when it responds. */
    void restartEmpty();

    /** Whether a registration outlasts {@link #kill()} and {@link #restart()}. */
    boolean keepsData();

    /** Whether clients need it for each request; not if it is only a member among equals, as where a fleet gossips. */
    default boolean isNeeded() {
        return true;
    }

    /** Returns whether instances with different ids may have the same host and port. */
    default boolean holdsSeveralEntriesPerAddress() {
        return true;
    }

    /**
     * Writes an entry of {@code service} that is not a valid instance, as some other tool or a person may have; then
     * callers are told of all others.
     */
    void addIllegalEntry(String service);

    @Override
    void close();
}
