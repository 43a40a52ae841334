package io.rollcall.mock.clock;

import java.time.Duration;

/**
 * The clock that a registry uses for leases, registration timestamps and periodic tasks. Implementations must be
 * thread-safe.
 *
 * @since 0.1
 */
public interface RegistryClock {

    /**
     * Returns the monotonic time in nanoseconds since an arbitrary origin. The registry measures leases with this time.
     */
    long nanos();

    /** Returns the wall-clock time in milliseconds since the epoch. The registry uses this time only for timestamps. */
    long millis();

    /**
     * Runs a task periodically until the returned handle is closed. The task stays scheduled if it throws an exception.
     *
     * @param name the name of the task's thread, if the clock creates a thread
     * @param period the delay before the first run and between runs
     * @return a handle that cancels the task and stops its thread when closed
     */
    Repeating every(String name, Duration period, Runnable task);

    /**
     * Advances the clock without sleeping. Periodic tasks that become due run on the calling thread, each at its
     * scheduled time.
     *
     * @param duration the amount of time to add
     * @throws IllegalArgumentException if the duration is negative
     */
    void advance(Duration duration);

    /**
     * Returns whether a test has advanced this clock. Once a test has advanced the clock, the registry reports expired
     * instances as terminated. Clients stop using terminated instances immediately.
     */
    default boolean isAdvanced() {
        return true;
    }

    /** Creates a clock that follows the system time and that a test can advance. */
    static RegistryClock system() {
        return new SystemClock();
    }

    /** A handle for a periodic task. */
    interface Repeating extends AutoCloseable {
        /** Cancels the task. A run that is in progress may complete. Subsequent calls have no effect. */
        @Override
        void close();
    }
}
