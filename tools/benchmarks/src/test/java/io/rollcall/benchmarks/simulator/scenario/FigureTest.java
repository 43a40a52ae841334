package io.rollcall.benchmarks.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rollcall.benchmarks.experiment.Gate;
import java.util.List;
import org.junit.jupiter.api.Test;

class FigureTest {

    @Test
    void boundsAreInclusive() {
        assertThat(Figure.of("p99 ms", 110).withGate(Gate.atMost(110)).passes()).isTrue();
        assertThat(Figure.of("p99 ms", 110.1).withGate(Gate.atMost(110)).passes())
                .isFalse();
        assertThat(Figure.of("share", 0.8).withGate(Gate.between(0.8, 1.2)).passes())
                .isTrue();
        assertThat(Figure.of("share", 0.79).withGate(Gate.between(0.8, 1.2)).passes())
                .isFalse();
    }

    @Test
    void nanFailsEveryGate() {
        assertThat(Figure.of("share", Double.NaN).withGate(Gate.atMost(1)).passes())
                .isFalse();
        assertThat(Figure.of("share", Double.NaN).passes()).isTrue();
    }

    @Test
    void formatsGateAsCondition() {
        assertThat(Gate.atMost(110)).hasToString("<= 110");
        assertThat(Gate.atLeast(0.999)).hasToString(">= 0.999");
        assertThat(Gate.within(0.02, 100)).hasToString("98 to 102");
    }

    @Test
    void rejectsGateForUnknownMetric() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fleets.withGate(List.of(Figure.of("p99 ms", 1)), "p99", Gate.atMost(0)));
    }
}
