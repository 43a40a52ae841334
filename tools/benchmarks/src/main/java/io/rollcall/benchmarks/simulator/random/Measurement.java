package io.rollcall.benchmarks.simulator.random;

import java.util.Locale;

/**
 * The result of a {@link Trial}. The latencies are those of the calls that succeeded, without long polls.
 *
 * @param failed the fraction of the calls that failed, from 0 to 1
 */
record Measurement(int calls, double failed, double p50Millis, double p99Millis) {

    static Measurement of(int calls, int served, double[] sortedSeconds) {
        double failed = 1 - (double) served / calls;
        return new Measurement(calls, failed, millis(sortedSeconds, 0.5), millis(sortedSeconds, 0.99));
    }

    private static double millis(double[] sortedSeconds, double quantile) {
        return sortedSeconds.length == 0 ? 0 : 1000 * sortedSeconds[(int) (sortedSeconds.length * quantile)];
    }

    /** Returns whether 15% more calls failed, plus 0.3 percentage points, and the difference exceeds chance. */
    boolean failsMoreThan(Measurement other) {
        double standardError = Math.sqrt((failed + other.failed) / calls);
        return failed > 1.15 * other.failed + 0.003 && failed - other.failed > 3 * standardError;
    }

    /** Returns whether this result is clearly worse. Being slower is not a loss if clearly fewer calls fail. */
    boolean losesTo(Measurement other) {
        boolean isSlower = p99Millis > 1.5 * other.p99Millis + 10 || p50Millis > 1.3 * other.p50Millis + 5;
        return failsMoreThan(other) || (isSlower && !other.failsMoreThan(this));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT, "%6.2f%% failed, p50 %7.1f ms, p99 %8.1f ms", 100 * failed, p50Millis, p99Millis);
    }
}
