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
    private static final Duration TURN = Duration.ofSeconds(3);
    private static final double SERVED = 95;
    private static final double SLOWER = 2;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        try (Fleet fleet = Fleet.warm(INSTANCES, Work.measured())) {
            double capacity = capacity(fleet);
            progress.accept("full: capacity measured");
            List<MeasuredValue> values = new ArrayList<>();
            values.add(atLeast(1, "capacity", capacity, "/s"));
            List<Seen> all = Caller.all(fleet.ports()).stream().map(Seen::new).toList();
            Caller plain = all.get(1).caller;
            Traffic.Outcome mixed = new Traffic.Outcome();
            new Traffic(300, TURN.multipliedBy(ROUNDS)).run(() -> plain.call(Instance.MIXED), mixed);
            values.add(atMost(1, "rejected with mixed work and no overload", 100 * mixed.refused(), "%"));
            new Traffic(
                            2 * capacity,
                            TURN.multipliedBy(2)) // Give the instances time to adjust their concurrency limits.
                    .run(() -> plain.call(Instance.SHEDDING), new Traffic.Outcome());
            for (int round = 1; round <= ROUNDS; round++) {
                for (Seen seen : all) {
                    new Traffic(0.8 * capacity, TURN).run(() -> seen.caller.call(Instance.SHEDDING), seen.below);
                    new Traffic(2 * capacity, TURN).run(() -> seen.caller.call(Instance.SHEDDING), seen.above);
                }
                progress.accept("full: round " + round + " of " + ROUNDS);
            }
            for (Seen seen : all) {
                values.addAll(seen.values(capacity));
            }
            Traffic.Outcome waiting = new Traffic.Outcome();
            new Traffic(2 * capacity, TURN.multipliedBy(2)).run(() -> plain.call(Instance.WAITING), waiting);
            values.add(reported(
                    "served at 2 × capacity, without shedding: " + plain.name(),
                    100 * waiting.perSecond(TURN.multipliedBy(2)) / capacity,
                    "%"));
            all.forEach(seen -> seen.caller.close());
            return values;
        }
    }

    /** Returns the total requests per second that the instances serve when they are saturated. */
    private static double capacity(Fleet fleet) throws Exception {
        TimeSource time = TimeSource.system();
        AtomicInteger calls = new AtomicInteger();
        long begin = time.nanoTime();
        try (Caller caller = new PickingCaller("capacity", new Picker.RoundRobin())) {
            caller.update(fleet.ports());
            Workers.run(3 * INSTANCES * Instance.WORKERS, worker -> {
                while (time.nanoTime() - begin < TURN.toNanos()) {
                    calls.addAndGet(Traffic.status(() -> caller.call(Instance.WAITING)) == 200 ? 1 : 0);
                }
            });
        }
        return calls.get() / ((time.nanoTime() - begin) / 1e9);
    }

    private record Seen(Caller caller, Traffic.Outcome below, Traffic.Outcome above) {
        Seen(Caller caller) {
            this(caller, new Traffic.Outcome(), new Traffic.Outcome());
        }

        List<MeasuredValue> values(double capacity) {
            String share = "served at 2 × capacity: " + caller.name();
            double percent = 100 * above.perSecond(TURN.multipliedBy(ROUNDS)) / capacity;
            MeasuredValue slower = reported(
                            "p99 of served calls, vs. 0.8 × capacity: " + caller.name(),
                            above.served().millis(0.99),
                            "ms")
                    .over(below.served().millis(0.99));
            return caller instanceof RollcallCaller
                    ? List.of(atLeast(SERVED, share, percent, "%"), slower.atMost(SLOWER))
                    : List.of(reported(share, percent, "%"), slower);
        }
    }
}
