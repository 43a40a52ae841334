package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.benchmarks.measure.Consumption.Owner;
import io.rollcall.mock.MockRegistry;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Measures the cost of delivering registry changes to two groups of callers. One group uses the SDK, and the other
 * group only parses the events. Both groups run concurrently, so that background load affects them equally.
 */
final class Deliveries {
    static final int CHANGES_PER_SECOND = 100;
    /**
     * The threshold for ending the measurement. Rounds are repeated while the CPU time keeps falling. The measurement
     * ends when a round needs at least this fraction of the previous round's CPU time.
     */
    private static final double CONVERGENCE_RATIO = 0.95;

    private static final int ROUND_SECONDS = 5;
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(30);

    private final TimeSource time = TimeSource.system();
    private final MockRegistry registry;
    private final Changes changes;
    private final Consumer<String> progress;

    /** A group of callers of the same kind. */
    private record Group(Owner owner, List<Caller> callers) {
        long deliveries() {
            return callers.stream().mapToLong(Caller::deliveries).sum();
        }

        boolean isBehind(long revision) {
            return callers.stream().anyMatch(caller -> caller.latestRevision() < revision);
        }

        Samples takeSamples() {
            Samples samples = new Samples();
            callers.forEach(caller -> samples.add(caller.takeSamples()));
            return samples;
        }
    }

    /** The results for a group of callers. The CPU time and the allocated bytes are averages per delivery. */
    record Cost(Samples samples, double micros, double bytes) {}

    /**
     * The results of one measurement round.
     *
     * @param registryMicros the registry's CPU time per delivery, averaged over both groups of callers
     */
    record Round(Cost baseline, Cost sdk, double registryMicros) {}

    Deliveries(MockRegistry registry, Consumer<String> progress) {
        this.registry = registry;
        this.changes = new Changes(registry, time);
        this.progress = progress;
    }

    /**
     * Repeats the measurement up to {@code rounds} times, and returns the result with the lowest CPU time. Stops early
     * if the CPU time no longer decreases.
     *
     * @param parsingCallers the number of callers that only parse events
     * @param sdkCallers the number of SDK callers
     * @param warmUpSeconds the warm-up time in seconds
     */
    Round measure(int parsingCallers, int sdkCallers, int warmUpSeconds, int rounds)
            throws InterruptedException, IOException {
        Group baseline = new Group(Owner.BASELINE, new ArrayList<>());
        Group sdk = new Group(Owner.CALLER, new ArrayList<>());
        try {
            for (int i = 0; i < parsingCallers; i++) {
                baseline.callers.add(new ParsingCaller(registry.uri(), changes, time));
            }
            for (int i = 0; i < sdkCallers; i++) {
                sdk.callers.add(new PlanningCaller(registry, changes, time));
            }
            deliverChanges(warmUpSeconds, baseline, sdk);
            Round bestRound = measureRound(baseline, sdk);
            for (int i = 1; i < rounds; i++) {
                Round round = measureRound(baseline, sdk);
                if (round.sdk.micros >= CONVERGENCE_RATIO * bestRound.sdk.micros) {
                    return round.sdk.micros < bestRound.sdk.micros ? round : bestRound;
                }
                bestRound = round;
            }
            return bestRound;
        } finally {
            baseline.callers.forEach(Caller::close);
            sdk.callers.forEach(Caller::close);
        }
    }

    private Round measureRound(Group baseline, Group sdk) throws InterruptedException {
        baseline.takeSamples();
        sdk.takeSamples();
        long initialBaselineDeliveries = baseline.deliveries();
        long initialSdkDeliveries = sdk.deliveries();
        Consumption initialUsage = Consumption.snapshot();
        deliverChanges(ROUND_SECONDS, baseline, sdk);
        Consumption usage = Consumption.snapshot().since(initialUsage);
        long deliveries = baseline.deliveries() - initialBaselineDeliveries + sdk.deliveries() - initialSdkDeliveries;
        Round round = new Round(
                cost(baseline, initialBaselineDeliveries, usage),
                cost(sdk, initialSdkDeliveries, usage),
                usage.nanos(Owner.REGISTRY) / 1e3 / deliveries);
        progress.accept(String.format(
                "propagation: %d SDK callers: %.1f µs CPU each, p99 %.1f ms; %d parse-only callers: %.1f µs",
                sdk.callers.size(),
                round.sdk.micros,
                round.sdk.samples.millis(0.99),
                baseline.callers.size(),
                round.baseline.micros));
        return round;
    }

    private static Cost cost(Group group, long deliveriesBefore, Consumption usage) {
        double deliveries = Math.max(1, group.deliveries() - deliveriesBefore);
        return new Cost(
                group.takeSamples(),
                usage.nanos(group.owner) / 1e3 / deliveries,
                usage.bytes(group.owner) / deliveries);
    }

    /** Makes changes, and waits until all callers have received them. */
    private void deliverChanges(int seconds, Group... groups) throws InterruptedException {
        long revision = changes.makeChanges(CHANGES_PER_SECOND, seconds);
        long deadlineNanos = time.nanoTime() + DELIVERY_TIMEOUT.toNanos();
        while (time.nanoTime() < deadlineNanos && Stream.of(groups).anyMatch(group -> group.isBehind(revision))) {
            Delay.sleep(Duration.ofMillis(5));
        }
    }
}
