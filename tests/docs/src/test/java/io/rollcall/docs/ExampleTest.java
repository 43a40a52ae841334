package io.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.ConsulAgent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs the README's example command with the example's own registry, with a relay, and with a real Consul. */
@DisabledOnOs(OS.WINDOWS)
@Tag("slow")
class ExampleTest {
    private static final Path RUN_SCRIPT = Path.of("../..", "examples", "run");
    /** The example starts 11 processes. */
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(10);

    private static final int SIGTERM_EXIT_CODE = 128 + 15;
    private static final Pattern COUNT_LINE = Pattern.compile(" +(\\d+) (.*)");
    private static final Pattern REJECTED_LINE = Pattern.compile("That instance rejected (\\d+) requests, .*");
    private static final Pattern SAME_ZONE_LINE = Pattern.compile("(\\d+) of them stayed in their zone, .*");

    @Test
    void runsAllScenariosAndStopsAllProcesses() {
        try (ChildProcess example = ChildProcess.startScript(RUN_SCRIPT)) {
            awaitScenarios(example);
            List<ProcessHandle> processes = example.children();
            assertScenarioOutput(example);
            assertThat(processes).hasSize(9);

            example.terminate();

            assertThat(example.awaitExit()).as(example.lines()::toString).isEqualTo(SIGTERM_EXIT_CODE);
            assertThat(processes).noneMatch(ProcessHandle::isAlive);
        }
    }

    @Test
    void runsWithConsul() {
        try (ConsulAgent consul = ConsulAgent.inMemory();
                ChildProcess example =
                        ChildProcess.startScript(RUN_SCRIPT, consul.uri("").toString())) {
            awaitScenarios(example);
            assertScenarioOutput(example);

            example.terminate();

            assertThat(example.awaitExit()).as(example.lines()::toString).isEqualTo(SIGTERM_EXIT_CODE);
            assertThat(consul.get("/v1/agent/services").size())
                    .as("the killed instance, which could not deregister")
                    .isEqualTo(1);
        }
    }

    @Test
    void runsWithoutRegistry() {
        try (ChildProcess example = ChildProcess.startScript(RUN_SCRIPT, "gossip:")) {
            awaitScenarios(example);
            assertScenarioOutput(example);

            example.terminate();

            assertThat(example.awaitExit()).as(example.lines()::toString).isEqualTo(SIGTERM_EXIT_CODE);
        }
    }

    @Test
    void runsWithRelay() {
        try (ChildProcess example = ChildProcess.startScript(RUN_SCRIPT, "relay")) {
            awaitScenarios(example);
            assertThat(example.children())
                    .as("with the registry, and without the killed instance")
                    .hasSize(10);
            assertScenarioOutput(example);

            example.terminate();

            assertThat(example.awaitExit()).as(example.lines()::toString).isEqualTo(SIGTERM_EXIT_CODE);
        }
    }

    private static void awaitScenarios(ChildProcess example) {
        await().atMost(STARTUP_TIMEOUT)
                .failFast(() -> assertThat(example.isAlive())
                        .as(example.lines()::toString)
                        .isTrue())
                .until(() -> example.lines().stream().anyMatch(line -> line.contains("until Ctrl-C")));
    }

    private static void assertScenarioOutput(ChildProcess example) {
        List<String> lines = example.lines();
        int overloadIndex = indexOf(lines, "200 calls");
        int killIndex = indexOf(lines, "kill -9");
        Map<String, Integer> initialCounts = parseCounts(lines.subList(indexOf(lines, "100 calls"), overloadIndex));
        Map<String, Integer> overloadCounts = parseCounts(lines.subList(overloadIndex, killIndex));
        int laneIndex = indexOf(lines, "x-lane");
        int grpcIndex = indexOf(lines, "by gRPC:");
        Map<String, Integer> countsAfterKill = parseCounts(lines.subList(killIndex, laneIndex));

        assertThat(initialCounts).hasSize(3);
        assertThat(sum(initialCounts)).isEqualTo(100);
        assertThat(sum(overloadCounts)).isEqualTo(200);
        assertThat(initialCounts.keySet()).as("no call failed").containsAll(overloadCounts.keySet());
        assertThat(findNumber(REJECTED_LINE, lines)).isPositive();
        assertThat(findNumber(SAME_ZONE_LINE, lines))
                .as("of the 80 that no canary gets; half of them would without zones")
                .isBetween(55, 99);
        assertThat(initialCounts.keySet())
                .allMatch(instance -> instance.matches("user-service (1\\.4|2\\.0)\\.0 on port \\d+"));
        assertThat(initialCounts).anySatisfy((instance, calls) -> {
            assertThat(instance).contains("2.0.0");
            assertThat(calls).isBetween(1, 50);
        });
        assertThat(sum(countsAfterKill)).isEqualTo(100);
        assertThat(initialCounts.keySet()).as("no call failed").containsAll(countsAfterKill.keySet());
        assertThat(parseCounts(lines.subList(laneIndex, grpcIndex))).hasSize(1).allSatisfy((instance, calls) -> {
            assertThat(instance).startsWith("user-service 1.5.0 ");
            assertThat(calls).isEqualTo(20);
        });
        assertThat(parseCounts(lines.subList(grpcIndex, lines.size())))
                .hasSize(2)
                .satisfies(counts -> assertThat(sum(counts)).isEqualTo(100));
    }

    private static int indexOf(List<String> lines, String text) {
        return lines.indexOf(lines.stream()
                .filter(line -> line.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(text + " is not in " + lines)));
    }

    /** Returns the number in the first line that matches the pattern. */
    private static int findNumber(Pattern pattern, List<String> lines) {
        return lines.stream()
                .map(pattern::matcher)
                .filter(Matcher::matches)
                .map(line -> Integer.parseInt(line.group(1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError(pattern + " matches none of " + lines));
    }

    /** Parses the output of {@code uniq -c} into the number of calls per instance. */
    private static Map<String, Integer> parseCounts(List<String> lines) {
        return lines.stream()
                .skip(1)
                .map(COUNT_LINE::matcher)
                .filter(Matcher::matches)
                .collect(Collectors.toMap(line -> line.group(2), line -> Integer.parseInt(line.group(1))));
    }

    private static int sum(Map<String, Integer> counts) {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }
}
