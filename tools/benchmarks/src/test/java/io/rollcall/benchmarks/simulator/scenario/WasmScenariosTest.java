package io.rollcall.benchmarks.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.loadbalancer.strategy.Strategies;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that power of two choices gives the same results in WebAssembly as in Java. */
@Tag("slow")
class WasmScenariosTest {
    private static final String WASM = "wasm:../../loadbalancer/wasm/samples/p2c.wasm";
    /** Scenarios with unequal weights. In K11 and T12, the weight of a new instance increases gradually. */
    private static final Set<String> WEIGHTED_SCENARIOS = Set.of("S7", "Q13", "K11", "T12");
    /** These scenarios simulate many calls for minutes and add no coverage here. */
    private static final Set<String> LONG_SCENARIOS = Set.of("J15", "B16");
    /**
     * In these scenarios, least-request also uses health scores for slowness and for 404s. Modules do not get those
     * scores.
     */
    private static final Set<String> SLOW_INSTANCES = Set.of("L1", "H2", "O3", "P14", "M18");

    static Stream<Scenario> scenarios() {
        return Scenarios.all().stream()
                .filter(scenario -> scenario.supports("least-request") && !LONG_SCENARIOS.contains(scenario.name()))
                .filter(scenario -> !SLOW_INSTANCES.contains(scenario.name()));
    }

    /** Both strategies sample the same instances if all weights are equal. Their weighted sampling differs. */
    @ParameterizedTest
    @MethodSource("scenarios")
    void resultsMatchLeastRequest(Scenario scenario) {
        assertThat(Strategies.named(WASM).failure()).isNull();

        List<Figure> wasm = scenario.script().simulate(WASM, 1).figures();
        List<Figure> java = scenario.script().simulate("least-request", 1).figures();

        for (int i = 0; i < java.size(); i++) {
            String metric = java.get(i).metric();
            double tolerance = !WEIGHTED_SCENARIOS.contains(scenario.name())
                    ? java.get(i).value() / 20
                    : Math.max(0.1, java.get(i).value() / 4);
            assertThat(wasm.get(i).value())
                    .as(scenario.name() + ", " + metric)
                    .isCloseTo(java.get(i).value(), within(tolerance));
        }
    }
}
