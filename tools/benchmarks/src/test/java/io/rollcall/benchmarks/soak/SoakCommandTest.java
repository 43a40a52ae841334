package io.rollcall.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.benchmarks.Commands;
import io.rollcall.benchmarks.Commands.CommandResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Isolated("counts a call that takes two seconds as a failure")
class SoakCommandTest {

    @Test
    void rejectsInvalidDuration() {
        CommandResult result = Commands.run("soak", "--minutes", "0");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("minutes: 0.0 (expected: > 0)");
    }

    @Test
    @Tag("slow")
    void survivesOneMinuteOfFaults() {
        CommandResult result = Commands.run("soak", "--minutes", "1", "--seed", "1", "--json");

        JsonNode report = JsonMapper.shared().readTree(result.lastLine());
        assertThat(report.get("violations").asInt()).as(result.out()).isZero();
        assertThat(report.get("faults").asInt()).isGreaterThan(10);
        assertThat(report.get("calls").asInt()).isGreaterThan(5_000);
        assertThat(result.exitCode()).isZero();
    }
}
