package io.rollcall.internal.call;

/** An attempt whose sender can declare that its outcome says nothing about the instance. Thread-safe. */
public interface IgnorableAttempt {
    /**
     * Makes the attempt count as cancelled, and discards its latency. The attempt continues, and its response or
     * failure still decides the result of the call.
     */
    void ignoreOutcome();
}
