package io.rollcall.internal.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoadMetricsTest {
    /** cpu_utilization 0.62 and rps_fractional 140, as gRPC's servers encode them. */
    private static final String MESSAGE = "CdejcD0K1+M/MQAAAAAAgGFA";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TEXT cpu_utilization=0.62, rps_fractional=140, named_metrics.queue=3",
                "TEXT cpu_utilization:0.62,rps_fractional:140,named_metrics.queue:3",
                "cpu_utilization=0.62, rps_fractional=140, named_metrics.queue=3",
                "JSON {\"cpu_utilization\":0.62,\"rps_fractional\":140,\"named_metrics\":{\"queue\":3}}",
                "{\"cpu_utilization\":0.62,\"rps_fractional\":140,\"named_metrics\":{\"queue\":3}}",
                "BIN " + MESSAGE + "QhAKBXF1ZXVlEQAAAAAAAAhA",
            })
    void parsesAllFormatsToSameMetrics(String value) {
        assertThat(LoadMetrics.parse(value))
                .containsOnly(
                        Map.entry("cpu_utilization", 0.62),
                        Map.entry("rps_fractional", 140.0),
                        Map.entry("named_metrics.queue", 3.0));
    }

    @Test
    void parsesBareGrpcMessage() {
        assertThat(LoadMetrics.parseBinary(MESSAGE))
                .containsOnly(Map.entry("cpu_utilization", 0.62), Map.entry("rps_fractional", 140.0));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "TEXT",
                "TEXT cpu_utilization=much, eps=-1, rps_fractional=NaN, =2, memory",
                "TEXT cpu_utilization=Infinity",
                "JSON {\"cpu_utilization\":",
                "JSON [1]",
                "JSON {\"cpu_utilization\":{}}",
                "BIN ?",
                "BIN CdejcD0K",
                "BIN //////////////",
            })
    void ignoresInvalidReports(String value) {
        assertThat(LoadMetrics.parse(value)).isEmpty();
    }

    @Test
    void ignoresOversizedHeader() {
        assertThat(LoadMetrics.parse("TEXT cpu_utilization=0.62" + ", eps=1".repeat(2_000)))
                .isEmpty();
    }
}
