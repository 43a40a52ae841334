package io.rollcall.benchmarks.simulator.engine;

import io.rollcall.benchmarks.machine.Samples;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Records the latencies, failures and per-server counts of calls. Warm-up calls are excluded. */
public final class Recording {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final long fromNanos;
    private final Samples latencies = new Samples();
    private final List<Samples> latenciesBySecond = new ArrayList<>();
    private long failures;
    private final Timeline attempted = new Timeline();
    private final Timeline began = new Timeline();
    private final Timeline failed = new Timeline();
    private final Timeline prompt = new Timeline();

    Recording(Duration warmup) {
        this.fromNanos = warmup.toNanos();
    }

    void attempt(long nowNanos) {
        attempted.count(nowNanos);
    }

    void call(long startNanos, long nowNanos, boolean failure) {
        began.count(startNanos);
        if (failure) {
            failed.count(nowNanos);
        } else {
            succeeded(startNanos, nowNanos - startNanos);
        }
        if (startNanos < fromNanos) {
            return;
        }
        latencies.add(nowNanos - startNanos);
        failures += failure ? 1 : 0;
    }

    private void succeeded(long startNanos, long latency) {
        if (latency <= SECOND.toNanos()) {
            prompt.count(startNanos);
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
    public Timeline attempted() {
        return attempted;
    }

    /** Returns the number of calls that started in each second. */
    public Timeline began() {
        return began;
    }

    /** Returns the number of calls that failed in each second. */
    public Timeline failed() {
        return failed;
    }

    /**
     * Returns the number of calls that succeeded within 1 s. The calls are grouped by the second in which they started.
     */
    public Timeline prompt() {
        return prompt;
    }

    /** Returns the fraction of calls that failed. */
    public double failureShare() {
        return (double) failures / calls();
    }

    public double meanMillis() {
        return latencies.sum() / 1e6 / calls();
    }

    public double percentileMillis(double share) {
        return latencies.millis(share);
    }

    /**
     * Returns a latency percentile of the successful calls that started between {@code from} and {@code to}. Both times
     * must be whole seconds.
     */
    public double percentileMillis(double share, Duration from, Duration to) {
        Samples all = new Samples();
        latenciesBySecond.subList((int) from.toSeconds(), (int) to.toSeconds()).forEach(all::add);
        return all.millis(share);
    }

    /** Returns the fraction of calls that got a response within {@code limit}. */
    public double shareWithin(Duration limit) {
        return latencies.shareWithin(limit);
    }
}
