package io.rollcall.event;

/**
 * An active subscription to events. Implementations are thread-safe.
 *
 * @since 0.1
 */
public interface Subscription extends AutoCloseable {

    /**
     * Cancels the subscription. A notification that is already in progress may still complete after this method
     * returns. Calling this method again has no effect.
     */
    @Override
    void close();
}
