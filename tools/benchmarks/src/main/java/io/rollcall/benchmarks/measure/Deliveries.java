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
    private static final double AS_CHEAP = 0.95;

    private static final int SECONDS = 5;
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
            return callers.stream().anyMatch(caller -> caller.newest() < revision);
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
    record Round(Cost floor, Cost sdk, double registryMicros) {}

    Deliveries(MockRegistry registry, Consumer<String> progress) {
        this.registry = registry;
        this.changes = new Changes(registry, time);
        this.progress = progress;
    }

    /**
     * Repeats the measurement up to {@code rounds} times, and returns the result with the lowest CPU time. Stops early
     * if the CPU time no longer decreases.
     *
     * @param parsing the number of callers that only parse events
     * @param planning the number of SDK callers
     * @param warmUp the warm-up time in seconds
     */
    Round measure(int parsing, int planning, int warmUp, int rounds) throws InterruptedException, IOException {
        Group floor = new Group(Owner.FLOOR, new ArrayList<>());
        Group sdk = new Group(Owner.CALLER, new ArrayList<>());
        try {
            for (int i = 0; i < parsing; i++) {
                floor.callers.add(new ParsingCaller(registry.uri(), changes, time));
            }
            for (int i = 0; i < planning; i++) {
                sdk.callers.add(new PlanningCaller(registry, changes, time));
            }
            make(warmUp, floor, sdk);
            Round best = round(floor, sdk);
            for (int i = 1; i < rounds; i++) {
                Round next = round(floor, sdk);
                if (next.sdk.micros >= AS_CHEAP * best.sdk.micros) {
                    return next.sdk.micros < best.sdk.micros ? next : best;
                }
                best = next;
            }
            return best;
        } finally {
            floor.callers.forEach(Caller::close);
            sdk.callers.forEach(Caller::close);
        }
    }

    private Round round(Group floor, Group sdk) throws InterruptedException {
        floor.takeSamples();
        sdk.takeSamples();
        long toFloor = floor.deliveries();
        long toSdk = sdk.deliveries();
        Consumption before = Consumption.soFar();
        make(SECONDS, floor, sdk);
        Consumption spent = Consumption.soFar().since(before);
        long deliveries = floor.deliveries() - toFloor + sdk.deliveries() - toSdk;
        Round round = new Round(
                cost(floor, toFloor, spent), cost(sdk, toSdk, spent), spent.nanos(Owner.REGISTRY) / 1e3 / deliveries);
        progress.accept(String.format(
                "propagation: %d SDK callers: %.1f µs CPU each, p99 %.1f ms; %d parse-only callers: %.1f µs",
                sdk.callers.size(),
                round.sdk.micros,
                round.sdk.samples.millis(0.99),
                floor.callers.size(),
                round.floor.micros));
        return round;
    }

    private static Cost cost(Group group, long deliveriesBefore, Consumption spent) {
        double deliveries = Math.max(1, group.deliveries() - deliveriesBefore);
        return new Cost(
                group.takeSamples(),
                spent.nanos(group.owner) / 1e3 / deliveries,
                spent.bytes(group.owner) / deliveries);
    }

    /** Makes changes, and waits until all callers have received them. */
    private void make(int seconds, Group... groups) throws InterruptedException {
        long revision = changes.make(CHANGES_PER_SECOND, seconds);
        long end = time.nanoTime() + DELIVERY_TIMEOUT.toNanos();
        while (time.nanoTime() < end && Stream.of(groups).anyMatch(group -> group.isBehind(revision))) {
            Delay.of(Duration.ofMillis(5));
        }
    }
}
