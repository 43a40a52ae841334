package io.rollcall.benchmarks.simulator.random;

import java.util.Locale;
import java.util.stream.DoubleStream;

/**
 * The result of a {@link Trial}. Latencies leave out long polls.
 *
 * @param p50Millis the median latency of the calls that succeeded
 * @param p99Millis the p99 latency of the calls that succeeded
 * @param p99WaitMillis the p99 latency of all completed calls, including the calls that failed
 */
record Measurement(int calls, int failures, double p50Millis, double p99Millis, double p99WaitMillis) {

    static Measurement of(int calls, int failures, DoubleStream successSeconds, DoubleStream failureSeconds) {
        double[] latencies = successSeconds.sorted().toArray();
        double[] waits = DoubleStream.concat(DoubleStream.of(latencies), failureSeconds)
                .sorted()
                .toArray();
        return new Measurement(
                calls,
                failures,
                percentileMillis(latencies, 0.5),
                percentileMillis(latencies, 0.99),
                percentileMillis(waits, 0.99));
    }

    private static double percentileMillis(double[] sortedSeconds, double quantile) {
        return sortedSeconds.length == 0 ? 0 : 1000 * sortedSeconds[(int) (sortedSeconds.length * quantile)];
    }

    /** Returns the fraction of the calls that failed, from 0 to 1. */
    double failureShare() {
        return (double) failures / calls;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%6.2f%% failed, p50 %7.1f ms, p99 %8.1f ms, with failed calls %8.1f ms",
                100 * failureShare(),
                p50Millis,
                p99Millis,
                p99WaitMillis);
    }
}
