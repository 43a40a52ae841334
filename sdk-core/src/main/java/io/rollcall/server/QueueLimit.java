package io.rollcall.server;

/**
 * Limits the growth of the queue in which requests wait for a server's threads. A long queue alone is no overload,
 * because a batch job with many threads causes one too. That queue stops growing once all of the job's threads have
 * started, whereas an overload's keeps growing.
 *
 * <p><em>Concurrency:</em> not thread-safe.
 */
final class QueueLimit {
    private static final double HARMLESS_WAIT_SECONDS = 0.5;
    /** The time that a batch job gets to start its threads. */
    private static final double START_SECONDS = 1;

    /** The greatest length within the first second of a long wait, or 0 if the wait is harmless. */
    private int initialLength;

    private double startTime;

    /** Records the queue's length, and returns whether it has grown by more than {@code priority} allows. */
    boolean isExceeded(double now, int length, double waitSeconds, Priority priority) {
        if (initialLength == 0 || length == 0) {
            initialLength = waitSeconds > HARMLESS_WAIT_SECONDS ? length : 0;
            startTime = now;
        } else if (now - startTime < START_SECONDS) {
            initialLength = Math.max(initialLength, length);
        }
        return initialLength > 0 && length - initialLength > priority.scaleLimit(initialLength);
    }
}
