package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.measure.Deliveries.Cost;
import io.rollcall.benchmarks.measure.Deliveries.Round;
import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures the cost and latency of propagating a registry change to the load balancers of many callers. The baseline
 * callers only read and parse the same events. Both groups run concurrently in the same process as the registry, so
 * that background load affects them equally.
 */
final class Propagation implements Experiment {
    private static final int CLIENTS = 100;
    /**
     * The duration of the warm-up, during which the JIT compiler optimizes most of the code. The remaining code is
     * compiled later, so the results still improve after the warm-up.
     */
    private static final int WARM_UP_SECONDS = 25;

    private static final int MAX_ROUNDS = 6;
    private static final double MAX_P99_MILLIS = 30;
    /** A caller costs about three times as much as parsing, so the second measurement keeps all CPUs busy. */
    private static final double MAX_BUSY_P99_MILLIS = 50;

    private static final int MAX_CLIENTS = 1_000;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws InterruptedException, IOException {
        try (MockRegistry registry = MockRegistry.builder()
                .refreshCallers(false)
                .ttl(Duration.ofMinutes(10))
                .start()) {
            Deliveries deliveries = new Deliveries(registry, progress);
            Round mixedRound = deliveries.measure(CLIENTS, CLIENTS, WARM_UP_SECONDS, MAX_ROUNDS);
            int halfLoadClients = clientsForHalfLoad(mixedRound);
            Round halfLoadRound = deliveries.measure(0, halfLoadClients, WARM_UP_SECONDS, MAX_ROUNDS);
            Cost baseline = mixedRound.baseline();
            Cost sdk = mixedRound.sdk();
            return List.of(
                    reported("parsing only, CPU per delivery", baseline.micros(), "µs"),
                    reported("change to plan, CPU per delivery", sdk.micros(), "µs")
                            .withBaseline(baseline.micros()),
                    reported("parsing only, allocated per delivery", baseline.bytes(), "B"),
                    reported("change to plan, allocated per delivery", sdk.bytes(), "B"),
                    reported("registry, CPU per delivery", mixedRound.registryMicros(), "µs"),
                    reported("parsing only, p50", baseline.samples().millis(0.5), "ms"),
                    reported("parsing only, p99", baseline.samples().millis(0.99), "ms"),
                    reported("change to plan, p50", sdk.samples().millis(0.5), "ms"),
                    atMost(MAX_P99_MILLIS, "change to plan, p99", sdk.samples().millis(0.99), "ms"),
                    reported("change to plan, p99.9", sdk.samples().millis(0.999), "ms"),
                    reported("parse-only clients that use 50% of the machine", halfLoadClients, ""),
                    atMost(
                            MAX_BUSY_P99_MILLIS,
                            "change to plan, p99, with that many clients",
                            halfLoadRound.sdk().samples().millis(0.99),
                            "ms"));
        }
    }

    private static int clientsForHalfLoad(Round round) {
        double cores = Runtime.getRuntime().availableProcessors();
        double deliveriesPerSecond =
                cores / 2 * 1e6 / (round.registryMicros() + round.baseline().micros());
        return Math.min(MAX_CLIENTS, (int) deliveriesPerSecond / Deliveries.CHANGES_PER_SECOND);
    }
}
