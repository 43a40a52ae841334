package io.rollcall.mock.fault;

/**
 * A handle for an injected fault. Implementations are thread-safe.
 *
 * @since 0.1
 */
public interface Fault extends AutoCloseable {

    /** Returns a human-readable description of the affected requests and the effect. */
    String description();

    /** Returns how many requests the fault has affected so far. */
    int hits();

    /**
     * Returns whether the fault can still affect requests. A fault becomes inactive when you clear it, or when its
     * request count or duration is used up.
     */
    boolean active();

    /** Removes the fault. If the fault left requests hanging, their connections are closed. */
    void clear();

    /** Removes the fault by calling {@link #clear()}. */
    @Override
    default void close() {
        clear();
    }
}
