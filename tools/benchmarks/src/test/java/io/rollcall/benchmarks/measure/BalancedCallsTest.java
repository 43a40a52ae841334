package io.rollcall.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.benchmarks.experiment.MeasuredValue;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process") // Takes seconds, so it runs at the end of the build.
class BalancedCallsTest {

    @Test
    void comparesEachBalancedCallWithDirectCall() throws Exception {
        List<MeasuredValue> values = new BalancedCalls(100, 64, Duration.ofMinutes(1)).run(progress -> {});

        assertThat(values)
                .filteredOn(value -> value.figure().matches(".*(p50|p99|allocated)"))
                .isNotEmpty()
                .allSatisfy(value -> {
                    assertThat(value.floor()).isPositive();
                    assertThat(value.ratio()).isPositive();
                });
        assertThat(values)
                .extracting(MeasuredValue::figure)
                .contains(
                        "1 caller, p99",
                        "timeout against none, allocated",
                        "both timeouts, all threads: CPU",
                        "POST, CPU of the control, highest round",
                        "8 callers, CPU of the caller's thread",
                        "64 callers, allocated");
        assertThat(Stream.of("CPU, lowest round", "CPU of the caller's thread", "CPU, highest round")
                        .flatMap(name ->
                                values.stream().filter(value -> value.figure().equals("1 caller, " + name)))
                        .map(MeasuredValue::ratio))
                .hasSize(3)
                .isSorted();
    }
}
