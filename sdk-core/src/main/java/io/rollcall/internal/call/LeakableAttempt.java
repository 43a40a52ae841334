package io.rollcall.internal.call;

/** An attempt that ends if the application drops its response without closing it. Implementations are thread-safe. */
public interface LeakableAttempt {
    /**
     * Ends the call after {@code response} has been garbage-collected, even if the attempt itself is still reachable.
     * Does nothing unless a response was reported. Call this method at most once.
     */
    void detectLeakOf(Object response);
}
