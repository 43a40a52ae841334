package io.rollcall.loadbalancer.internal.candidate;

/**
 * Remembers the latency that was expected of an instance before an incident. An incident that slows down all instances
 * raises the expected latency. If it stayed raised, a slow instance would look normal from then on.
 *
 * <p>A different latency becomes the usual one when it has lasted as long as the usual one did, or for an hour.
 *
 * <p><em>Concurrency:</em> the methods run under the balancer's lock.
 */
final class UsualLatency {
    private static final double MAX_HISTORY_SECONDS = 3_600;
    /** A time without calls says nothing about the latency, so a gap between updates counts as at most this long. */
    private static final double MAX_GAP_SECONDS = 5;
    /** The decay is slow, so that a median that only passes through the usual range has little effect. */
    private static final double DECAY_SECONDS = 120;

    private double usualNanos;
    /** The time with the usual latency, minus the time with a different latency. */
    private double historySeconds;

    private long lastUpdateNanos;

    /**
     * Records the current latencies, and returns the new expected latency. While the service's median is in the usual
     * range, the expected latency decays to the usual latency. A much lower median is no recovery, because the other
     * instances may be failing quickly.
     */
    double update(double expectedNanos, double medianNanos, long now) {
        double seconds = Math.min(MAX_GAP_SECONDS, (now - lastUpdateNanos) / 1e9);
        lastUpdateNanos = now;
        if (historySeconds <= 0) {
            historySeconds = 1;
            usualNanos = expectedNanos;
        } else if (isUsual(expectedNanos)) {
            historySeconds = Math.min(MAX_HISTORY_SECONDS, historySeconds + seconds);
            usualNanos += (expectedNanos - usualNanos) * seconds / historySeconds;
        } else if (!isUsual(medianNanos)) {
            historySeconds -= seconds;
        }
        boolean isRaised = isUsual(medianNanos) && expectedNanos > usualNanos;
        return isRaised ? Math.max(usualNanos, expectedNanos * Math.exp(-seconds / DECAY_SECONDS)) : expectedNanos;
    }

    private boolean isUsual(double nanos) {
        return nanos > usualNanos / 2 && nanos < usualNanos * 2;
    }
}
