package io.rollcall.benchmarks.simulator.random;

import java.util.Locale;

/**
 * The result of a {@link Trial}. The latencies are those of the calls that succeeded, without long polls.
 *
 * @param failureShare the fraction of the calls that failed, from 0 to 1
 */
record Measurement(int calls, double failureShare, double p50Millis, double p99Millis) {

    static Measurement of(int calls, int successes, double[] sortedSeconds) {
        double failureShare = 1 - (double) successes / calls;
        return new Measurement(
                calls, failureShare, percentileMillis(sortedSeconds, 0.5), percentileMillis(sortedSeconds, 0.99));
    }

    private static double percentileMillis(double[] sortedSeconds, double quantile) {
        return sortedSeconds.length == 0 ? 0 : 1000 * sortedSeconds[(int) (sortedSeconds.length * quantile)];
    }

    /** Returns whether 15% more calls failed, plus 0.3 percentage points, and the difference exceeds chance. */
    boolean failsMoreThan(Measurement other) {
        double standardError = Math.sqrt((failureShare + other.failureShare) / calls);
        return failureShare > 1.15 * other.failureShare + 0.003
                && failureShare - other.failureShare > 3 * standardError;
    }

    /** Returns whether this result is clearly worse. Being slower is not a loss if clearly fewer calls fail. */
    boolean losesTo(Measurement other) {
        boolean isSlower = p99Millis > 1.5 * other.p99Millis + 10 || p50Millis > 1.3 * other.p50Millis + 5;
        return failsMoreThan(other) || (isSlower && !other.failsMoreThan(this));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT, "%6.2f%% failed, p50 %7.1f ms, p99 %8.1f ms", 100 * failureShare, p50Millis, p99Millis);
    }
}
