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
    private static final Duration TURN = Duration.ofMillis(2_500);
    private static final double PER_SECOND = 0.5 * INSTANCES * Instance.CAPACITY;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        try (Fleet fleet = Fleet.warm(INSTANCES, Work.measured())) {
            List<MeasuredValue> values = new ArrayList<>();
            values.add(atLeast(Work.MILLIS, "CPU time per call", fleet.workMillis(), "ms"));
            for (String path : List.of(Instance.LIMITED, Instance.EVERY_THIRD)) {
                List<Seen> all =
                        Caller.all(fleet.ports()).stream().map(Seen::new).toList();
                for (int round = 1; round <= ROUNDS; round++) {
                    for (Seen seen : all) {
                        seen.turn(new Traffic(PER_SECOND, TURN), path, fleet);
                    }
                    progress.accept("refusals: " + path + ", round " + round + " of " + ROUNDS);
                }
                for (Seen seen : all) {
                    values.addAll(path.equals(Instance.LIMITED) ? seen.limited() : seen.everyThird());
                    seen.caller.close();
                }
            }
            return values;
        }
    }

    /** The results of one caller, and the requests that the instances received from that caller. */
    private static final class Seen {
        private final Caller caller;
        private final Traffic.Outcome outcome = new Traffic.Outcome();
        private long ofRefusing;
        private long ofAll;
        private long leftOut;

        Seen(Caller caller) {
            this.caller = caller;
        }

        void turn(Traffic traffic, String path, Fleet fleet) throws Exception {
            List<Long> before = received(fleet);
            traffic.run(() -> caller.call(path), outcome);
            List<Long> after = received(fleet);
            ofRefusing += after.get(0) - before.get(0);
            for (int i = 0; i < INSTANCES; i++) {
                ofAll += after.get(i) - before.get(i);
            }
            leftOut += caller instanceof RollcallCaller rollcall ? rollcall.leftOut() : 0;
        }

        private static List<Long> received(Fleet fleet) throws IOException {
            List<Long> received = new ArrayList<>();
            for (int port : fleet.ports()) {
                received.add(Counts.of(port).first());
            }
            return received;
        }

        List<MeasuredValue> limited() {
            String figure = "one of three is limited, calls that end in 429: " + caller.name();
            double percent = 100 * outcome.refused();
            return List.of(isRollcall() ? atMost(1, figure, percent, "%") : reported(figure, percent, "%"));
        }

        List<MeasuredValue> everyThird() {
            String figure = "one rejects every third call, its share vs. an equal share: " + caller.name();
            double percent = 100.0 * INSTANCES * ofRefusing / ofAll;
            return isRollcall()
                    ? List.of(
                            atLeast(50, figure, percent, "%"),
                            atMost(0, "one rejects every third call, instances excluded in explain", leftOut, ""))
                    : List.of(reported(figure, percent, "%"));
        }

        private boolean isRollcall() {
            return caller instanceof RollcallCaller;
        }
    }
}
