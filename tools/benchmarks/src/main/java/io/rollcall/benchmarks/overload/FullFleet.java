package io.rollcall.benchmarks.overload;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atLeast;
import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Workers;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Sends twice as many calls as the instances can serve, with and without load shedding. With load shedding, the
 * instances should keep their throughput, and their latency should stay close to the latency at 80% load.
 */
final class FullFleet implements Experiment {
    private static final int INSTANCES = 3;
    private static final int ROUNDS = 3;
    private static final Duration TURN_DURATION = Duration.ofSeconds(3);
    private static final double MIN_SERVED_PERCENT = 95;
    private static final double MAX_P99_RATIO = 2;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        try (Fleet fleet = Fleet.startAndWarmUp(INSTANCES, Work.calibrate())) {
            double capacity = measureCapacity(fleet);
            progress.accept("full: capacity measured");
            List<MeasuredValue> values = new ArrayList<>();
            values.add(atLeast(1, "capacity", capacity, "/s"));
            List<CallerResult> results = Caller.createAll(fleet.ports()).stream()
                    .map(CallerResult::new)
                    .toList();
            Caller plainCaller = results.get(1).caller;
            Traffic.Outcome mixedOutcome = new Traffic.Outcome();
            new Traffic(300, TURN_DURATION.multipliedBy(ROUNDS))
                    .run(() -> plainCaller.call(Instance.MIXED_PATH), mixedOutcome);
            values.add(atMost(1, "rejected with mixed work and no overload", 100 * mixedOutcome.rejectedShare(), "%"));
            new Traffic(
                            2 * capacity,
                            TURN_DURATION.multipliedBy(
                                    2)) // Give the instances time to adjust their concurrency limits.
                    .run(() -> plainCaller.call(Instance.SHEDDING_PATH), new Traffic.Outcome());
            for (int round = 1; round <= ROUNDS; round++) {
                for (CallerResult result : results) {
                    new Traffic(0.8 * capacity, TURN_DURATION)
                            .run(() -> result.caller.call(Instance.SHEDDING_PATH), result.normalLoad);
                    new Traffic(2 * capacity, TURN_DURATION)
                            .run(() -> result.caller.call(Instance.SHEDDING_PATH), result.overload);
                }
                progress.accept("full: round " + round + " of " + ROUNDS);
            }
            for (CallerResult result : results) {
                values.addAll(result.values(capacity));
            }
            Traffic.Outcome queueingOutcome = new Traffic.Outcome();
            new Traffic(2 * capacity, TURN_DURATION.multipliedBy(2))
                    .run(() -> plainCaller.call(Instance.QUEUEING_PATH), queueingOutcome);
            values.add(reported(
                    "served at 2 × capacity, without shedding: " + plainCaller.name(),
                    100 * queueingOutcome.perSecond(TURN_DURATION.multipliedBy(2)) / capacity,
                    "%"));
            results.forEach(result -> result.caller.close());
            return values;
        }
    }

    /** Returns the total requests per second that the instances serve when they are saturated. */
    private static double measureCapacity(Fleet fleet) throws Exception {
        TimeSource time = TimeSource.system();
        AtomicInteger calls = new AtomicInteger();
        long startNanos = time.nanoTime();
        try (Caller caller = new PickingCaller("capacity", new Picker.RoundRobin())) {
            caller.update(fleet.ports());
            Workers.run(3 * INSTANCES * Instance.WORKERS, worker -> {
                while (time.nanoTime() - startNanos < TURN_DURATION.toNanos()) {
                    calls.addAndGet(Traffic.callForStatus(() -> caller.call(Instance.QUEUEING_PATH)) == 200 ? 1 : 0);
                }
            });
        }
        return calls.get() / ((time.nanoTime() - startNanos) / 1e9);
    }

    private record CallerResult(Caller caller, Traffic.Outcome normalLoad, Traffic.Outcome overload) {
        CallerResult(Caller caller) {
            this(caller, new Traffic.Outcome(), new Traffic.Outcome());
        }

        List<MeasuredValue> values(double capacity) {
            String label = "served at 2 × capacity: " + caller.name();
            double percent = 100 * overload.perSecond(TURN_DURATION.multipliedBy(ROUNDS)) / capacity;
            MeasuredValue p99 = reported(
                            "p99 of served calls, vs. 0.8 × capacity: " + caller.name(),
                            overload.successLatencies().millis(0.99),
                            "ms")
                    .withBaseline(normalLoad.successLatencies().millis(0.99));
            return caller instanceof RollcallCaller
                    ? List.of(atLeast(MIN_SERVED_PERCENT, label, percent, "%"), p99.atMost(MAX_P99_RATIO))
                    : List.of(reported(label, percent, "%"), p99);
        }
    }
}
