package io.rollcall.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class DemoCommandTest {
    private final Terminal terminal = new Terminal();

    @Test
    @Tag("process")
    @Timeout(value = 60, unit = TimeUnit.SECONDS)
    void nothingFailsWhileOneIsKilledOneDrainsAndOneJoins() {
        assertThat(terminal.run("demo", "--requests", "400", "--json"))
                .as(terminal::err)
                .isZero();

        JsonNode report = terminal.lastJson();
        assertThat(report.get("requests").asInt()).isEqualTo(400);
        assertThat(report.get("failed").asInt()).isZero();
        assertThat(report.get("failedWithRoundRobin").asInt()).isPositive();
        assertThat(report.get("byInstance").get("u-6-staging").asInt()).isZero();
        // The expected share is 10%. The range is wide enough to prevent random failures.
        assertThat(report.get("byVersion").get("2.0.0").asInt()).isBetween(2, 100);
        assertThat(report.get("latencyMicros").get("p99").asLong())
                .isGreaterThanOrEqualTo(report.get("latencyMicros").get("p50").asLong());
        assertThat(observedEvents(report)).containsExactly("killed u-2 true", "drained u-3 true", "joined u-7 true");
    }

    @Test
    @Tag("process")
    @Timeout(value = 60, unit = TimeUnit.SECONDS)
    void runsWithIstioRules() {
        assertThat(terminal.run(
                        "demo",
                        "--rules",
                        "../../docs/examples/istio-user-service.yaml",
                        "--requests",
                        "400",
                        "--json"))
                .as(terminal::err)
                .isZero();

        JsonNode report = terminal.lastJson();
        assertThat(report.get("failed").asInt()).isZero();
        // The expected share is 14.5%: all testers (5%) plus 10% of the other users. The range is wide on purpose.
        assertThat(report.get("byVersion").get("2.0.0").asInt()).isBetween(5, 130);
    }

    @Test
    @Tag("process")
    @Timeout(value = 60, unit = TimeUnit.SECONDS)
    void printsLinesShownInReadme() throws IOException {
        List<String> readmeLines = Files.readAllLines(Path.of("../../README.md")).stream()
                .dropWhile(line -> !line.equals("```text"))
                .skip(1)
                .takeWhile(line -> !line.equals("```"))
                .map(DemoCommandTest::maskVaryingParts)
                .toList();

        assertThat(terminal.run("demo", "--requests", "400")).as(terminal::err).isZero();

        assertThat(readmeLines).hasSize(5);
        assertThat(maskVaryingParts(terminal.out())).contains(readmeLines);
    }

    @Test
    void reportsInvalidRulesBeforeStarting(@TempDir Path folder) throws IOException {
        Path rules = Files.writeString(folder.resolve("rules.yaml"), "services:\n  user-service:\n    stategy: x\n");

        assertThat(terminal.run("demo", "--rules", rules.toString())).isEqualTo(1);
        assertThat(terminal.err()).contains("rules.yaml:3:5").contains("did you mean strategy?");
    }

    /** Masks times, counts other than the failed requests, and the mechanism that detected an event first. */
    private static String maskVaryingParts(String output) {
        return output.replaceAll("[\\d.]+ (ms|requests|retried|failed with)", "N $1")
                .replaceAll("by (failed calls|push|pull)", "by MECHANISM");
    }

    private static List<String> observedEvents(JsonNode report) {
        List<String> events = new ArrayList<>();
        for (JsonNode event : report.get("events")) {
            events.add(
                    event.get("what").asString() + " " + event.get("instance").asString() + " "
                            + (event.get("seenAfterMillis").asDouble() > 0));
        }
        return events;
    }
}
