package io.rollcall.benchmarks.overload;

import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures how the p99 latency changes when an instance with a cold JVM joins three warm instances under load. The
 * result for each caller is the median of five runs.
 */
final class ColdInstance implements Experiment {
    private static final int INSTANCES = 3;
    private static final int JOINS = 5;
    private static final Duration TURN_DURATION = Duration.ofSeconds(4);
    private static final double CALLS_PER_SECOND = 0.6 * INSTANCES * Instance.CAPACITY;
    /** Leaves room for noise, because only four calls of a turn are slower than its p99. */
    private static final double MAX_P99_RATIO = 1.5;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        try (Fleet fleet = Fleet.startAndWarmUp(INSTANCES, Work.calibrate());
                Caller rollcall = new RollcallCaller();
                Caller plainCaller = new PickingCaller("OkHttp, round robin", new Picker.RoundRobin())) {
            fleet.saturateUntilWarm();
            List<MeasuredValue> rollcallResults = new ArrayList<>();
            List<MeasuredValue> plainResults = new ArrayList<>();
            for (int join = 1; join <= JOINS; join++) {
                rollcallResults.add(measureJoin(rollcall, fleet));
                plainResults.add(measureJoin(plainCaller, fleet));
                progress.accept("cold: " + join + " of " + JOINS);
            }
            return List.of(median(rollcallResults).atMost(MAX_P99_RATIO), median(plainResults));
        }
    }

    private static MeasuredValue measureJoin(Caller caller, Fleet fleet) throws Exception {
        Traffic traffic = new Traffic(CALLS_PER_SECOND, TURN_DURATION);
        Traffic.Outcome before = new Traffic.Outcome();
        Traffic.Outcome after = new Traffic.Outcome();
        try (ServerProcess coldInstance = fleet.startInstance()) {
            List<Integer> ports = new ArrayList<>(fleet.ports());
            caller.update(ports);
            traffic.run(() -> caller.call(Instance.SHEDDING_PATH), before);
            ports.add(coldInstance.port());
            caller.update(ports);
            traffic.run(() -> caller.call(Instance.SHEDDING_PATH), after);
            caller.update(fleet.ports());
        }
        return reported(
                        "p99 after a cold instance joined: " + caller.name(),
                        after.successLatencies().millis(0.99),
                        "ms")
                .withBaseline(before.successLatencies().millis(0.99));
    }

    private static MeasuredValue median(List<MeasuredValue> values) {
        return values.stream()
                .sorted(Comparator.comparingDouble(value -> value.ratio() == null ? 0 : value.ratio()))
                .toList()
                .get(values.size() / 2);
    }
}
