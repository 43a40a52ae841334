package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.LoadWeights;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.LoadReport;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses three instances. Instance i1 has twice the capacity of i0, and i2 has three times the capacity. */
class LoadWeightsTest {
    private static final int CALLS_PER_SECOND = 120;

    private final VirtualTime time = new VirtualTime();
    private final Map<String, Integer> lastSecondCalls = new HashMap<>();
    /** Computes an instance's load report from the number of calls it served in the last second. */
    private BiFunction<String, Double, Map<String, Double>> report =
            (id, calls) -> Map.of("rps_fractional", calls, "application_utilization", calls / capacity(id));

    private LoadBalancer balancer = LoadBalancer.of("orders");

    @BeforeEach
    void createBalancer() {
        createBalancer("smooth-weighted-round-robin", LoadWeights.byUtilization());
    }

    private void createBalancer(String strategy, LoadWeights weights) {
        balancer = LoadBalancer.builder("orders")
                .randomness(Randomness.seeded(1))
                .policy(ServicePolicy.builder()
                        .strategy(strategy)
                        .loadWeights(weights)
                        .build())
                .clock(time)
                .build();
        balancer.update(Fleet.of(3));
    }

    /** Makes calls whose responses report the load of the last second. */
    private void callFor(int seconds) {
        for (int second = 0; second < seconds; second++) {
            Map<String, Integer> callCounts = new HashMap<>();
            for (int call = 0; call < CALLS_PER_SECOND; call++) {
                try (Selection selection = balancer.select(RequestContext.empty())) {
                    String id = selection.instance().id();
                    double calls = lastSecondCalls.getOrDefault(id, 0);
                    selection.reportLoad(new LoadReport(report.apply(id, calls)));
                    selection.succeeded();
                    callCounts.merge(id, 1, Integer::sum);
                }
            }
            lastSecondCalls.clear();
            lastSecondCalls.putAll(callCounts);
            time.advance(Duration.ofSeconds(1));
            balancer.tick();
        }
    }

    private static double capacity(String id) {
        return 100 * (1 + Integer.parseInt(id.substring(1)));
    }

    private void assertShares(int... calls) {
        for (int i = 0; i < calls.length; i++) {
            assertThat(lastSecondCalls.get("i" + i)).as("i" + i).isCloseTo(calls[i], within(5));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"smooth-weighted-round-robin", "round-robin"})
    void distributesCallsByCapacity(String strategy) {
        createBalancer(strategy, LoadWeights.byUtilization());

        callFor(9);
        assertShares(40, 40, 40);
        callFor(6);

        assertShares(20, 40, 60);
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .containsPattern("weights by application_utilization: i0 3\\d %, i1 6\\d %, i2 100 %");
    }

    @Test
    void usesLocalCallRateIfReportHasNoRate() {
        createBalancer("smooth-weighted-round-robin", LoadWeights.by("named_metrics.gpu"));
        report = (id, calls) -> Map.of("named_metrics.gpu", calls / capacity(id));

        callFor(40);

        assertShares(20, 40, 60);
    }

    @Test
    void instanceWithErrorsGetsFewerCalls() {
        report = (id, calls) ->
                Map.of("rps_fractional", calls, "cpu_utilization", calls / 100, "eps", id.equals("i0") ? calls / 2 : 0);

        callFor(15);

        assertThat(lastSecondCalls.get("i0")).isLessThan(30);
    }

    @Test
    void capsWeightAtTwoAndAHalfTimesTypicalWeight() {
        report = (id, calls) -> id.equals("i2")
                ? Map.of("rps_fractional", 1e9, "application_utilization", 1e-9)
                : Map.of("rps_fractional", calls, "application_utilization", calls / 100);

        callFor(20);

        assertShares(27, 27, 67);
    }

    @Test
    void expiresOldReports() {
        callFor(15);

        report = (id, calls) -> Map.of();
        callFor(1);
        time.advance(Duration.ofMinutes(4));
        balancer.tick();
        callFor(1);

        assertShares(40, 40, 40);
    }

    @Test
    void restoresEqualWeightsWhenDisabled() {
        callFor(15);

        balancer.setPolicy(
                ServicePolicy.builder().strategy(Strategies.roundRobin()).build());
        callFor(2);

        assertShares(40, 40, 40);
    }

    @Test
    void requiresMetricName() {
        assertThatThrownBy(() -> LoadWeights.by("a b")).hasMessageContaining("named_metrics.gpu_utilization");
    }
}
