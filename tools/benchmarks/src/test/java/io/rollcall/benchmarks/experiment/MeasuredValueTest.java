package io.rollcall.benchmarks.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MeasuredValueTest {

    @Test
    void timeLimitAppliesToRatioToBaseline() {
        MeasuredValue latency = MeasuredValue.reported("p50", 412, "µs").withBaseline(400);

        assertThat(latency.atMost(1.05).pass()).isTrue();
        assertThat(latency.atMost(1.02).pass()).isFalse();
        assertThat(latency.atLeast(1.02).pass()).isTrue();
        assertThat(latency.atLeast(1.05).pass()).isFalse();
    }

    @Test
    void showsTargetAsRange() {
        assertThat(MeasuredValue.atLeast(95, "served", 94.9, "%"))
                .returns(">= 95", value -> String.valueOf(value.target()))
                .returns(false, MeasuredValue::pass);
        assertThat(MeasuredValue.atMost(0.5, "refused", 0.5, "%"))
                .returns("<= 0.5", value -> String.valueOf(value.target()))
                .returns(true, MeasuredValue::pass);
    }
}
