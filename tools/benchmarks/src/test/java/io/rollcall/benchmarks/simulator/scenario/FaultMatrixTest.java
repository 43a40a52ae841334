package io.rollcall.benchmarks.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.benchmarks.simulator.matrix.FaultMatrix;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process") // The simulation takes seconds.
class FaultMatrixTest {

    @Test
    void defaultPolicyMeetsEveryGoal() {
        assertThat(FaultMatrix.simulate("least-request", 1).figures())
                .hasSizeGreaterThanOrEqualTo(55)
                .allMatch(figure -> figure.gate() != null && figure.passes());
    }
}
