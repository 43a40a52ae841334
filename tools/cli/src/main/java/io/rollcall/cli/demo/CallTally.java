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
    private final long[] latenciesMicros;
    private int responses;
    private int failures;
    private int retries;
    private @Nullable String firstFailure;

    CallTally(int calls) {
        for (DemoMember member : DemoMember.ALL) {
            byInstance.put(member.id(), 0);
            byVersion.put(member.version(), 0);
        }
        this.latenciesMicros = new long[calls];
    }

    synchronized void recordRetry() {
        retries++;
    }

    synchronized void recordResponse(ServiceInstance instance, long nanos) {
        byInstance.merge(instance.id(), 1, Integer::sum);
        byVersion.merge(String.valueOf(instance.version()), 1, Integer::sum);
        if (responses < latenciesMicros.length) {
            latenciesMicros[responses] = nanos / 1_000;
        }
        responses++;
    }

    synchronized void recordFailure(String reason) {
        failures++;
        if (firstFailure == null) {
            firstFailure = reason;
        }
    }

    synchronized int calls() {
        return responses + failures;
    }

    synchronized int failures() {
        return failures;
    }

    synchronized int responsesOf(String instance) {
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
                failures,
                firstFailure,
                retries,
                new TreeMap<>(byVersion),
                new TreeMap<>(byInstance),
                new DemoReport.Latency(percentileMicros(0.5), percentileMicros(0.99)),
                timeline.list(),
                failedWithRoundRobin);
    }

    /** Returns a latency percentile of the successful calls in microseconds, or 0 if no call succeeded. */
    private long percentileMicros(double quantile) {
        long[] sorted = Arrays.copyOf(latenciesMicros, Math.min(responses, latenciesMicros.length));
        Arrays.sort(sorted);
        return sorted.length == 0
                ? 0
                : sorted[(int) Math.min(sorted.length - 1, Math.ceil(quantile * sorted.length) - 1)];
    }
}
