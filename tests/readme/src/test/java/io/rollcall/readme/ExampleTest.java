package io.rollcall.readme;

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
    private static final Path RUN = Path.of("../..", "examples", "run");
    /** The example starts 11 processes. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private static final int TERMINATED = 128 + 15;
    private static final Pattern ANSWERS = Pattern.compile(" +(\\d+) (.*)");
    private static final Pattern REFUSED = Pattern.compile("That instance rejected (\\d+) requests, .*");
    private static final Pattern STAYED = Pattern.compile("(\\d+) of them stayed in their zone, .*");

    @Test
    void runsAllScenariosAndStopsAllProcesses() {
        try (ChildProcess example = ChildProcess.startScript(RUN)) {
            awaitShown(example);
            List<ProcessHandle> processes = example.children();
            assertShowsWhatItSays(example);
            assertThat(processes).hasSize(9);

            example.terminate();

            assertThat(example.awaitExit()).as(example.lines()::toString).isEqualTo(TERMINATED);
            assertThat(processes).noneMatch(ProcessHandle::isAlive);
        }
    }

    @Test
    void runsWithConsul() {
        try (ConsulAgent consul = ConsulAgent.inMemory();
                ChildProcess example =
                        ChildProcess.startScript(RUN, consul.uri("").toString())) {
            awaitShown(example);
            assertShowsWhatItSays(example);

            example.terminate();

            assertThat(example.awaitExit()).as(example.lines()::toString).isEqualTo(TERMINATED);
            assertThat(consul.get("/v1/agent/services").size())
                    .as("the killed instance, which could not deregister")
                    .isEqualTo(1);
        }
    }

    @Test
    void runsWithoutRegistry() {
        try (ChildProcess example = ChildProcess.startScript(RUN, "gossip:")) {
            awaitShown(example);
            assertShowsWhatItSays(example);

            example.terminate();

            assertThat(example.awaitExit()).as(example.lines()::toString).isEqualTo(TERMINATED);
        }
    }

    @Test
    void runsWithRelay() {
        try (ChildProcess example = ChildProcess.startScript(RUN, "relay")) {
            awaitShown(example);
            assertThat(example.children())
                    .as("with the registry, and without the killed instance")
                    .hasSize(10);
            assertShowsWhatItSays(example);

            example.terminate();

            assertThat(example.awaitExit()).as(example.lines()::toString).isEqualTo(TERMINATED);
        }
    }

    private static void awaitShown(ChildProcess example) {
        await().atMost(PATIENCE)
                .failFast(() -> assertThat(example.isAlive())
                        .as(example.lines()::toString)
                        .isTrue())
                .until(() -> example.lines().stream().anyMatch(line -> line.contains("until Ctrl-C")));
    }

    private static void assertShowsWhatItSays(ChildProcess example) {
        List<String> lines = example.lines();
        int full = indexOf(lines, "200 calls");
        int killed = indexOf(lines, "kill -9");
        Map<String, Integer> before = answers(lines.subList(indexOf(lines, "100 calls"), full));
        Map<String, Integer> meanwhile = answers(lines.subList(full, killed));
        int preview = indexOf(lines, "x-lane");
        int grpc = indexOf(lines, "by gRPC:");
        Map<String, Integer> after = answers(lines.subList(killed, preview));

        assertThat(before).hasSize(3);
        assertThat(sum(before)).isEqualTo(100);
        assertThat(sum(meanwhile)).isEqualTo(200);
        assertThat(before.keySet()).as("no call failed").containsAll(meanwhile.keySet());
        assertThat(number(REFUSED, lines)).isPositive();
        assertThat(number(STAYED, lines))
                .as("of the 80 that no canary gets; half of them would without zones")
                .isBetween(55, 99);
        assertThat(before.keySet()).allMatch(answer -> answer.matches("user-service (1\\.4|2\\.0)\\.0 on port \\d+"));
        assertThat(before).anySatisfy((answer, calls) -> {
            assertThat(answer).contains("2.0.0");
            assertThat(calls).isBetween(1, 50);
        });
        assertThat(sum(after)).isEqualTo(100);
        assertThat(before.keySet()).as("no call failed").containsAll(after.keySet());
        assertThat(answers(lines.subList(preview, grpc))).hasSize(1).allSatisfy((answer, calls) -> {
            assertThat(answer).startsWith("user-service 1.5.0 ");
            assertThat(calls).isEqualTo(20);
        });
        assertThat(answers(lines.subList(grpc, lines.size())))
                .hasSize(2)
                .satisfies(answers -> assertThat(sum(answers)).isEqualTo(100));
    }

    private static int indexOf(List<String> lines, String text) {
        return lines.indexOf(lines.stream()
                .filter(line -> line.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(text + " is not in " + lines)));
    }

    /** Returns the number in the first line that matches the pattern. */
    private static int number(Pattern pattern, List<String> lines) {
        return lines.stream()
                .map(pattern::matcher)
                .filter(Matcher::matches)
                .map(line -> Integer.parseInt(line.group(1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError(pattern + " matches none of " + lines));
    }

    /** Parses the output of {@code uniq -c} into the number of calls per instance. */
    private static Map<String, Integer> answers(List<String> lines) {
        return lines.stream()
                .skip(1)
                .map(ANSWERS::matcher)
                .filter(Matcher::matches)
                .collect(Collectors.toMap(line -> line.group(2), line -> Integer.parseInt(line.group(1))));
    }

    private static int sum(Map<String, Integer> answers) {
        return answers.values().stream().mapToInt(Integer::intValue).sum();
    }
}
