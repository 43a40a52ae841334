package io.rollcall.cli.demo;

import io.rollcall.cli.demo.EventTimeline.Observation;
import io.rollcall.cli.terminal.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of the demo. The record components are the keys in {@code --json} output.
 *
 * @param requests the number of completed calls
 * @param failed the number of calls without a successful response
 * @param firstFailure the cause of the first failure, or null
 * @param retried the number of retries on another instance
 * @param byVersion the number of responses per version
 * @param byInstance the number of responses per instance
 * @param latencyMicros the latency of successful calls, including retries
 * @param events the instance events, and when the caller observed each event
 * @param failedWithRoundRobin the number of failed calls of the {@link RoundRobinCaller}, out of the same total
 */
record DemoReport(
        int requests,
        int failed,
        @Nullable String firstFailure,
        int retried,
        Map<String, Integer> byVersion,
        Map<String, Integer> byInstance,
        Latency latencyMicros,
        List<Observation> events,
        int failedWithRoundRobin) {

    /** Latency percentiles, in microseconds. */
    record Latency(long p50, long p99) {}

    /**
     * Returns the problems found in this run, or an empty list if the run succeeded.
     *
     * @param prodOnly whether a call to an instance outside env prod counts as a problem
     */
    List<String> problems(boolean prodOnly) {
        List<String> problems = new ArrayList<>();
        if (failed > 0) {
            problems.add(failed + " of " + requests + " requests failed, the first with: " + firstFailure);
        }
        if (prodOnly && byInstance.getOrDefault(DemoMember.STAGING.id(), 0) > 0) {
            problems.add(DemoMember.STAGING.id() + " was called, although it is not in env prod");
        }
        events.stream()
                .filter(event -> !event.isSeen())
                .forEach(event ->
                        problems.add("the caller never detected that " + event.instance() + " was " + event.what()));
        return problems;
    }

    /** Formats the report for the terminal. */
    @Override
    public String toString() {
        Table observations = new Table("EVENT", "INSTANCE", "DETECTED AFTER", "DETECTED BY");
        events.forEach(event ->
                observations.row(event.what(), event.instance(), event.formatDelay(), event.formatMechanism()));
        return String.format(
                Locale.ROOT,
                "%d requests, %d failed, %d retried elsewhere; p50 %.1f ms, p99 %.1f ms%n"
                        + "For comparison, %d failed with round robin, no retries and a list fetched every 30 s.%n"
                        + "Spring Cloud LoadBalancer with Eureka's client behaves this way until you add retries.%n%n"
                        + "%s%n%n%s%n%n%s",
                requests,
                failed,
                retried,
                latencyMicros.p50() / 1e3,
                latencyMicros.p99() / 1e3,
                failedWithRoundRobin,
                shareTable("VERSION", byVersion),
                shareTable("INSTANCE", byInstance),
                observations);
    }

    private Table shareTable(String heading, Map<String, Integer> responseCounts) {
        Table table = new Table(heading, "RESPONSES", "SHARE");
        responseCounts.forEach((name, count) -> table.row(name, count, percent(count)));
        return table;
    }

    private String percent(int count) {
        return String.format(Locale.ROOT, "%5.1f %%", 100.0 * count / Math.max(1, requests));
    }
}
