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

    /** The length that the queue may double, or 0 if its wait is harmless. */
    private int baseLength;

    private double startTime;

    /** Records the queue's length, and returns whether it has grown by more than {@code priority} allows. */
    boolean isExceeded(double now, int length, double waitSeconds, Priority priority) {
        if (baseLength == 0 || length == 0) {
            baseLength = waitSeconds > HARMLESS_WAIT_SECONDS ? length : 0;
            startTime = now;
        } else if (now - startTime < START_SECONDS) {
            baseLength = Math.max(baseLength, length);
        } else if (length > 2 * baseLength) {
            // This is an overload. It may have started with a burst, whose length must not remain the base.
            baseLength = (int) Math.min(baseLength, Math.ceil(length * HARMLESS_WAIT_SECONDS / waitSeconds));
        }
        return baseLength > 0 && length - baseLength > priority.scaleLimit(baseLength);
    }
}
