package io.rollcall.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.benchmarks.experiment.MeasuredValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process") // Takes seconds, so it runs at the end of the build.
class BalancedCallsTest {

    @Test
    void comparesEachBalancedCallWithDirectCall() throws Exception {
        List<MeasuredValue> values = new BalancedCalls(100, 1_600).run(progress -> {});

        assertThat(values)
                .filteredOn(value -> value.unit().equals("µs"))
                .isNotEmpty()
                .allSatisfy(value -> {
                    assertThat(value.floor()).isPositive();
                    assertThat(value.ratio()).isPositive();
                });
        assertThat(values)
                .extracting(MeasuredValue::figure)
                .contains("1 caller, p99.9", "8 callers, CPU of the caller's thread", "64 callers, allocated");
    }
}
