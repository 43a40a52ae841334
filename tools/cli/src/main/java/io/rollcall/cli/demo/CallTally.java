package io.rollcall.cli.demo;

import io.rollcall.model.ServiceInstance;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the results of the demo's calls.
 *
 * <p><em>Concurrency:</em> thread-safe. This object's monitor guards all state.
 */
final class CallTally {
    private final Map<String, Integer> byInstance = new TreeMap<>();
    private final Map<String, Integer> byVersion = new TreeMap<>();
    private final long[] micros;
    private int answered;
    private int failed;
    private int retried;
    private @Nullable String firstFailure;

    CallTally(int calls) {
        for (DemoMember member : DemoMember.ALL) {
            byInstance.put(member.id(), 0);
            byVersion.put(member.version(), 0);
        }
        this.micros = new long[calls];
    }

    synchronized void recordRetry() {
        retried++;
    }

    synchronized void recordResponse(ServiceInstance by, long nanos) {
        byInstance.merge(by.id(), 1, Integer::sum);
        byVersion.merge(String.valueOf(by.version()), 1, Integer::sum);
        if (answered < micros.length) {
            micros[answered] = nanos / 1_000;
        }
        answered++;
    }

    synchronized void recordFailure(String reason) {
        failed++;
        if (firstFailure == null) {
            firstFailure = reason;
        }
    }

    synchronized int calls() {
        return answered + failed;
    }

    synchronized int failed() {
        return failed;
    }

    synchronized int answersOf(String instance) {
        return byInstance.getOrDefault(instance, 0);
    }

    /**
     * Builds a report from the call results so far.
     *
     * @param failedWithRoundRobin the number of failed calls of the round-robin caller that serves as a baseline
     */
    synchronized DemoReport report(EventTimeline timeline, int failedWithRoundRobin) {
        return new DemoReport(
                calls(),
                failed,
                firstFailure,
                retried,
                new TreeMap<>(byVersion),
                new TreeMap<>(byInstance),
                new DemoReport.Latency(micros(0.5), micros(0.99)),
                timeline.list(),
                failedWithRoundRobin);
    }

    /** Returns a latency percentile of the successful calls in microseconds, or 0 if no call succeeded. */
    private long micros(double share) {
        long[] sorted = Arrays.copyOf(micros, Math.min(answered, micros.length));
        Arrays.sort(sorted);
        return sorted.length == 0 ? 0 : sorted[(int) Math.min(sorted.length - 1, Math.ceil(share * sorted.length) - 1)];
    }
}
