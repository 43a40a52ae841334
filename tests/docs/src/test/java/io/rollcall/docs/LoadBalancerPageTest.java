package io.rollcall.docs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.ChildProcess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the program of the page about the load balancer alone, with only the dependency that the page names. */
@Tag("process")
class LoadBalancerPageTest {
    private static final Path PROGRAM = Path.of("../../examples/load-balancer/CacheClient.java");
    private static final Pattern LIBRARY =
            Pattern.compile(".*(loadbalancer.target.classes|(rollcall-loadbalancer|semver4j)-[\\w.-]+\\.jar)");
    private static final Pattern COUNTS = Pattern.compile("\\{large=(\\d+), small=(\\d+)}");
    private static final String BUILDER = "LoadBalancer.builder(\"cache\")";
    /** Makes the shares independent of chance and of the machine's speed, and prints each outcome. */
    private static final String TEST_SETTINGS = """
            .randomness(io.rollcall.random.Randomness.seeded(1))
            .clock(new io.rollcall.time.TimeSource() {
                public long nanoTime() { return 0; }
                public long currentTimeMillis() { return 0; }
            })
            .listener(new io.rollcall.loadbalancer.event.LoadBalancerListener() {
                public void onFinished(ServiceInstance instance, Outcome outcome) {
                    System.out.println(outcome);
                }
            })
            """;

    @TempDir
    private Path folder;

    @Test
    void programSelectsByMetadataAndWeightReportsOutcomesAndRetries() throws Exception {
        String source = Files.readString(PROGRAM).replace(BUILDER, BUILDER + TEST_SETTINGS);
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(LIBRARY.asMatchPredicate())
                .collect(joining(File.pathSeparator));

        try (ChildProcess program = ChildProcess.startScript(
                Path.of(System.getProperty("java.home"), "bin", "java"),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                Files.writeString(folder.resolve("CacheClient.java"), source).toString())) {
            assertThat(program.awaitExit()).as(program.lines()::toString).isZero();
            Matcher counts = COUNTS.matcher(program.awaitLine("{"));

            assertThat(counts.matches()).as(program.lines()::toString).isTrue();
            assertThat(Integer.parseInt(counts.group(1))).isBetween(270, 330);
            assertThat(program.lines())
                    .contains("CONNECTION_REFUSED")
                    .doesNotContain("CONNECTION_ERROR")
                    .endsWith("CLIENT_ERROR", "not found: color");
        }
    }
}
