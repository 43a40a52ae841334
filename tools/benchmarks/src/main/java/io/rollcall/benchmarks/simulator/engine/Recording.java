package io.rollcall.benchmarks.simulator.engine;

import io.rollcall.benchmarks.machine.Samples;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Records the latencies, failures and per-server counts of calls. Warm-up calls are excluded. */
public final class Recording {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final long warmupNanos;
    private final Samples latencies = new Samples();
    private final List<Samples> latenciesBySecond = new ArrayList<>();
    private long failures;
    private final Timeline attempts = new Timeline();
    private final Timeline startedCalls = new Timeline();
    private final Timeline failedCalls = new Timeline();
    private final Timeline fastCalls = new Timeline();

    Recording(Duration warmup) {
        this.warmupNanos = warmup.toNanos();
    }

    void recordAttempt(long nowNanos) {
        attempts.increment(nowNanos);
    }

    void recordCall(long startNanos, long nowNanos, boolean failure) {
        startedCalls.increment(startNanos);
        if (failure) {
            failedCalls.increment(nowNanos);
        } else {
            recordSuccess(startNanos, nowNanos - startNanos);
        }
        if (startNanos < warmupNanos) {
            return;
        }
        latencies.add(nowNanos - startNanos);
        failures += failure ? 1 : 0;
    }

    private void recordSuccess(long startNanos, long latency) {
        if (latency <= SECOND.toNanos()) {
            fastCalls.increment(startNanos);
        }
        int second = (int) (startNanos / SECOND.toNanos());
        while (latenciesBySecond.size() <= second) {
            latenciesBySecond.add(new Samples());
        }
        latenciesBySecond.get(second).add(latency);
    }

    public int calls() {
        return latencies.count();
    }

    /** Returns the number of requests in each second, including retries and warm-up calls. */
    public Timeline attempts() {
        return attempts;
    }

    /** Returns the number of calls that started in each second. */
    public Timeline startedCalls() {
        return startedCalls;
    }

    /** Returns the number of calls that failed in each second. */
    public Timeline failedCalls() {
        return failedCalls;
    }

    /**
     * Returns the number of calls that succeeded within 1 s. The calls are grouped by the second in which they started.
     */
    public Timeline fastCalls() {
        return fastCalls;
    }

    /** Returns the fraction of calls that failed. */
    public double failureShare() {
        return (double) failures / calls();
    }

    public double meanMillis() {
        return latencies.sum() / 1e6 / calls();
    }

    public double percentileMillis(double quantile) {
        return latencies.millis(quantile);
    }

    /**
     * Returns a latency percentile of the successful calls that started between {@code from} and {@code to}. Both times
     * must be whole seconds.
     */
    public double percentileMillis(double quantile, Duration from, Duration to) {
        Samples samples = new Samples();
        latenciesBySecond.subList((int) from.toSeconds(), (int) to.toSeconds()).forEach(samples::add);
        return samples.millis(quantile);
    }

    /** Returns the fraction of calls that got a response within {@code limit}. */
    public double shareWithin(Duration limit) {
        return latencies.shareWithin(limit);
    }
}
