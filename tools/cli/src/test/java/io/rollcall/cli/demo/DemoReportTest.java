package io.rollcall.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.demo.EventTimeline.Observation;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DemoReportTest {
    @Test
    void reportsNoProblemsForSuccessfulRun() {
        assertThat(report(0, 0, 12.0).problems(true)).isEmpty();
    }

    @Test
    void reportsEveryProblem() {
        assertThat(report(1, 2, null).problems(true))
                .hasSize(3)
                .anyMatch(problem -> problem.contains("1 of 100 requests failed, the first with: status 500"))
                .anyMatch(problem -> problem.contains("u-6-staging was called"))
                .anyMatch(problem -> problem.contains("never detected that u-2 was killed"));
    }

    private static DemoReport report(int failed, int stagingResponses, @Nullable Double seenAfter) {
        return new DemoReport(
                100,
                failed,
                failed == 0 ? null : "status 500",
                0,
                Map.of(),
                Map.of("u-6-staging", stagingResponses),
                new DemoReport.Latency(1, 2),
                List.of(new Observation("killed", "u-2", seenAfter, seenAfter == null ? null : "push")),
                50);
    }
}
