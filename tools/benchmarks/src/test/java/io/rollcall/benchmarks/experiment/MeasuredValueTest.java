package io.rollcall.benchmarks.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MeasuredValueTest {

    @Test
    void timeLimitAppliesToRatioToBaseline() {
        MeasuredValue onASlowMachine = MeasuredValue.reported("p50", 412, "µs").over(400);

        assertThat(onASlowMachine.atMost(1.05).pass()).isTrue();
        assertThat(onASlowMachine.atMost(1.02).pass()).isFalse();
        assertThat(onASlowMachine.atLeast(1.02).pass()).isTrue();
        assertThat(onASlowMachine.atLeast(1.05).pass()).isFalse();
    }

    @Test
    void showsTargetAsRange() {
        assertThat(MeasuredValue.atLeast(95, "served", 94.9, "%"))
                .returns(">= 95", MeasuredValue::target)
                .returns(false, MeasuredValue::pass);
        assertThat(MeasuredValue.atMost(0.5, "refused", 0.5, "%"))
                .returns("<= 0.5", MeasuredValue::target)
                .returns(true, MeasuredValue::pass);
    }
}
