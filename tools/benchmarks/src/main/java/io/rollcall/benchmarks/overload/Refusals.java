package io.rollcall.benchmarks.overload;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atLeast;
import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures calls to three instances, one of which rejects calls with status 429. The experiment reports the number of
 * failed calls, and how much of the traffic the rejecting instance receives. In one variant, that instance rejects all
 * calls above 20% of its capacity. In the other variant, the instance rejects every third call.
 */
final class Refusals implements Experiment {
    private static final int INSTANCES = 3;
    private static final int ROUNDS = 3;
    private static final Duration TURN_DURATION = Duration.ofMillis(2_500);
    private static final double CALLS_PER_SECOND = 0.5 * INSTANCES * Instance.CAPACITY;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        try (Fleet fleet = Fleet.startAndWarmUp(INSTANCES, Work.calibrate())) {
            List<MeasuredValue> values = new ArrayList<>();
            values.add(atLeast(Work.MIN_CPU_MILLIS, "CPU time per call", fleet.workMillis(), "ms"));
            for (String path : List.of(Instance.RATE_LIMITED_PATH, Instance.EVERY_THIRD_PATH)) {
                List<CallerResult> results = Caller.createAll(fleet.ports()).stream()
                        .map(CallerResult::new)
                        .toList();
                for (int round = 1; round <= ROUNDS; round++) {
                    for (CallerResult result : results) {
                        result.runTurn(new Traffic(CALLS_PER_SECOND, TURN_DURATION), path, fleet);
                    }
                    progress.accept("refusals: " + path + ", round " + round + " of " + ROUNDS);
                }
                for (CallerResult result : results) {
                    values.addAll(
                            path.equals(Instance.RATE_LIMITED_PATH)
                                    ? result.rateLimitedFigures()
                                    : result.everyThirdFigures());
                    result.caller.close();
                }
            }
            return values;
        }
    }

    /** The results of one caller, and the requests that the instances received from that caller. */
    private static final class CallerResult {
        private final Caller caller;
        private final Traffic.Outcome outcome = new Traffic.Outcome();
        private long rejectingInstanceRequests;
        private long totalRequests;
        private long exclusions;

        CallerResult(Caller caller) {
            this.caller = caller;
        }

        void runTurn(Traffic traffic, String path, Fleet fleet) throws Exception {
            List<Long> before = fetchRequestCounts(fleet);
            traffic.run(() -> caller.call(path), outcome);
            List<Long> after = fetchRequestCounts(fleet);
            rejectingInstanceRequests += after.get(0) - before.get(0);
            for (int i = 0; i < INSTANCES; i++) {
                totalRequests += after.get(i) - before.get(i);
            }
            exclusions += caller instanceof RollcallCaller rollcall ? rollcall.countExclusions() : 0;
        }

        private static List<Long> fetchRequestCounts(Fleet fleet) throws IOException {
            List<Long> counts = new ArrayList<>();
            for (int port : fleet.ports()) {
                counts.add(Counts.fetch(port).first());
            }
            return counts;
        }

        List<MeasuredValue> rateLimitedFigures() {
            String figure = "one of three is limited, calls that end in 429: " + caller.name();
            double percent = 100 * outcome.rejectedShare();
            return List.of(isRollcall() ? atMost(1, figure, percent, "%") : reported(figure, percent, "%"));
        }

        List<MeasuredValue> everyThirdFigures() {
            String figure = "one rejects every third call, its share vs. an equal share: " + caller.name();
            double percent = 100.0 * INSTANCES * rejectingInstanceRequests / totalRequests;
            return isRollcall()
                    ? List.of(
                            atLeast(50, figure, percent, "%"),
                            atMost(0, "one rejects every third call, instances excluded in explain", exclusions, ""))
                    : List.of(reported(figure, percent, "%"));
        }

        private boolean isRollcall() {
            return caller instanceof RollcallCaller;
        }
    }
}
