package io.rollcall.benchmarks.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BurstTest {

    @Test
    void recoversWithinFiveSecondsAfterBurst() {
        Report report = Burst.simulate("least-request", 1);

        assertThat(report.figures()).allMatch(Figure::passes);
    }

    @Test
    void staysSlowThirtySecondsAfterBurstWithoutLoadShedding() {
        Report report = Burst.simulate(Burst.WITHOUT_SHEDDING, 1);

        assertThat(report.curves().get(0).values().get(90)).isZero();
    }
}
