package io.rollcall.benchmarks.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.benchmarks.Commands;
import io.rollcall.benchmarks.Commands.CommandResult;
import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.benchmarks.simulator.scenario.Figure;
import io.rollcall.benchmarks.simulator.scenario.Report;
import io.rollcall.benchmarks.simulator.scenario.Scenario;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("process") // Takes seconds, so it runs at the end of the build.
class SimulateCommandTest {

    @Test
    void sameSeedGivesTheSameBytes() {
        String[] command = {"simulate", "--scenario", "S7,R10", "--strategies", "peak-ewma", "--seed", "7", "--json"};

        assertThat(Commands.run(command).out()).isEqualTo(Commands.run(command).out());
    }

    @Test
    void differentSeedGivesDifferentResults() {
        assertThat(simulateWithSeed("1")).isNotEqualTo(simulateWithSeed("2"));
    }

    private static String simulateWithSeed(String seed) {
        return Commands.run("simulate", "--scenario", "O3", "--strategies", "least-request", "--seed", seed)
                .out();
    }

    @Test
    void lastLineIsAnArrayOfTheFigures() {
        CommandResult result = Commands.run(
                "simulate", "--scenario", "o3", "--strategies", "peak-ewma,oracle", "--seed", "3", "--json");

        JsonNode figures = JsonMapper.shared().readTree(result.lastLine());
        assertThat(figures.size()).isEqualTo(6);
        JsonNode tail = figures.get(2);
        assertThat(tail.propertyNames())
                .containsExactly("scenario", "seed", "strategy", "metric", "value", "gate", "pass");
        assertThat(tail.get("scenario").asString()).isEqualTo("O3");
        assertThat(tail.get("seed").asLong()).isEqualTo(3);
        assertThat(tail.get("strategy").asString()).isEqualTo("peak-ewma");
        assertThat(tail.get("gate").asString()).isEqualTo("<= 110");
        assertThat(tail.get("pass").asBoolean()).isTrue();
        assertThat(figures.get(5).get("gate").isNull()).isTrue();
    }

    @Test
    void failedGateSetsExitCode() {
        assertThat(exitCode(scenarioReporting(1))).isZero();
        assertThat(exitCode(scenarioReporting(2))).isEqualTo(1);
    }

    @Test
    void hasSeparateGossipScenarios() {
        CommandResult result = Commands.run("simulate", "--gossip", "--strategies", "10-members");

        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("G1 ", "first suspicion p50").doesNotContain("G2 ", "MISSED");
    }

    @Test
    void replaysRandomScenario() {
        String[] command = {"simulate", "--seed", "7", "--replay", "2001"};

        assertThat(Commands.run(command).out())
                .contains("Size[instances=", "trial 3", "default", "plain-round-robin", "oracle")
                .isEqualTo(Commands.run(command).out());
        assertThat(Commands.run("simulate", "--replay", "6800").err()).contains("replay: 6800 (expected: 0 to 6799)");
    }

    @Test
    void rejectsUnknownScenarioAndListsValidNames() {
        CommandResult result = Commands.run("simulate", "--scenario", "X1");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("scenario: \"X1\" (expected: one of [L1, H2,");
    }

    @Test
    void rejectsUnknownStrategyAndListsValidNames() {
        CommandResult result = Commands.run("simulate", "--scenario", "O3", "--strategies", "fastest");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("strategy: \"fastest\"").contains("peak-ewma");
    }

    @Test
    void plotsOneLinePerStrategy(@TempDir Path folder) throws Exception {
        Commands.run("simulate", "--scenario", "H2", "--strategies", "peak-ewma,oracle", "--plots", folder.toString());

        List<Path> files = Files.list(folder).sorted().toList();
        assertThat(files).hasSize(1);
        assertThat(Files.readString(files.get(0)))
                .startsWith("<svg ")
                .contains("peak-ewma", "oracle", "<polyline")
                .endsWith("</svg>\n");
    }

    private static int exitCode(Scenario scenario) {
        return new CommandLine(new SimulateCommand(List.of(scenario)))
                .setOut(new PrintWriter(new StringWriter()))
                .execute();
    }

    /** Returns a scenario that reports {@code value} and allows at most 1. */
    private static Scenario scenarioReporting(double value) {
        return new Scenario(
                "T1",
                "one figure",
                List.of("random"),
                (strategy, seed) -> Report.of(List.of(Figure.of("value", value).withGate(Gate.atMost(1)))));
    }
}
