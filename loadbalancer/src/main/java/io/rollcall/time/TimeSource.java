package io.rollcall.time;

/**
 * The clock that Rollcall uses. Leases, delays and latencies use the monotonic {@link #nanoTime()}.
 * {@link #currentTimeMillis()} is used only for timestamps that people or other machines read.
 *
 * <p>Implementations must be thread-safe.
 *
 * @since 0.1
 */
public interface TimeSource {

    /** Returns a monotonic time in nanoseconds. Only the difference between two values is meaningful. */
    long nanoTime();

    /** Returns the wall-clock time in milliseconds since the epoch. */
    long currentTimeMillis();

    /** Returns the system clock. */
    static TimeSource system() {
        return SystemTime.INSTANCE;
    }
}
