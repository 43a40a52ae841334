package io.rollcall.benchmarks.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LimitTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            choose/least-request     | 100  | baseline/p2c           | 0.9 | 0
            choose/least-request     | 100  | baseline/p2c           | 9   | 1
            choose/least-request     | 100  | baseline/array-counter | 9   | 0
            choose/least-request     | 1000 | baseline/p2c           | 9   | 0
            peer/armeria/round-robin | 100  | choose/round-robin     | 9   | 0
            peer/armeria/round-robin | 100  | choose/round-robin     | 0.1 | 1
            """)
    void reportsRatioThatMissesItsLimit(String name, int instances, String baseline, double ratio, int violations) {
        assertThat(Limit.findViolations(List.of(new Row(name, instances, 10, 0, baseline, ratio))))
                .hasSize(violations);
    }

    @Test
    void reportsAllocationOfChooseButNotOfSelect() {
        List<Row> rows = List.of(
                new Row("choose/round-robin", 100, 10, 416, "baseline/array-counter", 1.0),
                new Row("select/least-request", 100, 10, 56, "baseline/ewma-call", 1.0));

        assertThat(Limit.findViolations(rows)).containsExactly("MISSED choose/round-robin: 416 B/op (expected: 0)");
    }

    @Test
    void everyLimitOfAPickNamesAMeasuredRatio() {
        assertThat(Limit.ALL)
                .filteredOn(limit -> !limit.name().startsWith("peer/"))
                .allSatisfy(limit -> assertIsMeasured(limit, Catalogue.picks(false)));
    }

    static void assertIsMeasured(Limit limit, Catalogue catalogue) {
        assertThat(catalogue.cases())
                .filteredOn(
                        benchmark -> benchmark.name().equals(limit.name()) && benchmark.n() == Case.DEFAULT_INSTANCES)
                .flatMap(Case::baselines)
                .contains(limit.baseline());
    }
}
