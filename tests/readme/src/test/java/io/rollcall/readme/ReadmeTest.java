package io.rollcall.readme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.testing.process.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's programs and commands in order. Only the registry port differs from the README. */
@DisabledOnOs(OS.WINDOWS)
@Tag("process")
class ReadmeTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    @TempDir
    private Path folder;

    private final String readme = Files.readString(ROOT.resolve("README.md"));

    ReadmeTest() throws IOException {}

    @Test
    void serviceCallerAndSpringApplicationFindEachOther() throws Exception {
        try (MockRegistry registry = MockRegistry.start();
                ChildProcess service = run("UserService.java", registry)) {
            service.awaitLine("user-service listens");

            try (ChildProcess caller = run("Caller.java", registry)) {
                assertThat(caller.awaitExit()).as(caller.lines()::toString).isZero();
                assertThat(caller.lines()).first().asString().startsWith("user 42, from port ");
            }

            try (ChildProcess caller = run("Caller.java", callerOfHomePage(), registry)) {
                assertThat(caller.awaitExit()).as(caller.lines()::toString).isZero();
                assertThat(caller.lines()).first().asString().startsWith("user 42, from port ");
            }

            Path yaml = save("application.yaml", shown("yaml", "rollcall:"), registry);
            try (ChildProcess app = startOrderService(yaml, registry)) {
                RegisteredInstance own = awaitRegistration(app, registry);

                assertThat(own.metadata()).containsEntry("env", "prod");
                assertThat(getOrder(own)).startsWith("an order of user 42, from port ");
            }
        }
    }

    /** A split starts at a random position, so one run in ten explains a call to the canary instead. */
    @Test
    void canaryProgramPrintsShownExplanation() throws Exception {
        String output = runCanary();
        for (int run = 0; run < 10 && output.contains("here version 2.x"); run++) {
            output = runCanary();
        }

        assertThat(maskVaryingParts(output))
                .contains(maskVaryingParts(shown("text", "search:").strip()));
    }

    private String runCanary() throws Exception {
        try (MockRegistry registry = MockRegistry.start();
                ChildProcess canary = run("Canary.java", registry)) {
            assertThat(canary.awaitExit()).as(canary.lines()::toString).isZero();
            return String.join("\n", canary.lines());
        }
    }

    /** The test application calls user-service, so the route is applied to that service. */
    @Test
    void canaryPropertiesSetWeightAndSplitCalls() throws Exception {
        try (MockRegistry registry = MockRegistry.start();
                ChildProcess stable = run("UserService.java", registry)) {
            stable.awaitLine("user-service listens");
            registry.upstream("user-service")
                    .instances(1)
                    .metadata("version", "2.0.0")
                    .start();
            await().atMost(PATIENCE)
                    .until(() -> registry.instances("user-service").size() == 2);
            Path yaml = save("application.yaml", shown("yaml", "split:").replace("search", "user-service"), registry);

            try (ChildProcess app = startOrderService(yaml, registry)) {
                RegisteredInstance own = awaitRegistration(app, registry);
                List<String> orders = new ArrayList<>();
                for (int i = 0; i < 100; i++) {
                    orders.add(getOrder(own));
                }

                assertThat(own.metadata()).containsEntry("weight", "300").containsEntry("version", "1.4.0");
                assertThat(orders)
                        .filteredOn(order -> order.contains("from port"))
                        .hasSizeBetween(80, 99);
            }
        }
    }

    /** Masks the snapshot's source and age, the randomly chosen instance, and symbols that depend on the console. */
    private static String maskVaryingParts(String explanation) {
        return explanation
                .replaceAll("\\(pu(sh|ll), [\\d.]+ s old\\)", "(age)")
                .replaceAll("(large|small) 127.0.0.1:\\d+", "instance")
                .replaceAll("[→×]", "?");
    }

    private static ChildProcess startOrderService(Path yaml, MockRegistry registry) throws IOException {
        return ChildProcess.startJar(
                ROOT.resolve("tests/spring-apps/boot-4.1/target/app.jar"),
                List.of("-Drollcall.registry=" + registry.uri()),
                "--spring.config.additional-location=file:" + yaml,
                "--spring.application.name=order-service",
                "--server.port=0");
    }

    private static RegisteredInstance awaitRegistration(ChildProcess app, MockRegistry registry) {
        await("the application")
                .atMost(PATIENCE)
                .failFast(() ->
                        assertThat(app.isAlive()).as(app.lines()::toString).isTrue())
                .until(() -> !registry.instances("order-service").isEmpty());
        return registry.instances("order-service").get(0);
    }

    private static String getOrder(RegisteredInstance app) throws IOException {
        try (InputStream response = new URL("http://" + app.ip() + ":" + app.port() + "/orders/7").openStream()) {
            return new String(response.readAllBytes(), UTF_8);
        }
    }

    /** Saves a program from the README, and runs the README's command for it in the repository root. */
    private ChildProcess run(String program, MockRegistry registry) throws IOException {
        return run(program, shown("java", "class " + program.replace(".java", " ")), registry);
    }

    private ChildProcess run(String program, String source, MockRegistry registry) throws IOException {
        Path file = save(program, source, registry);
        String command = found("(java -cp \\S+) " + program) + " " + file;
        return ChildProcess.startScript(
                Path.of("/bin/bash"), "-c", "cd " + ROOT + " && PATH=$JAVA_HOME/bin:$PATH exec " + command);
    }

    /** Wraps the call on the site's home page in a program. */
    private static String callerOfHomePage() {
        String call =
                JavaExamples.of(ROOT.resolve("docs/README.md")).findFirst().orElseThrow();
        return """
                import io.rollcall.Rollcall;
                import okhttp3.*;
                class Caller { public static void main(String[] args) throws Exception { %s } }
                """.formatted(call);
    }

    private Path save(String name, String content, MockRegistry registry) throws IOException {
        return Files.writeString(
                folder.resolve(name), content.replace("localhost:8848", "localhost:" + registry.port()));
    }

    private String shown(String language, String what) {
        return found("```" + language + "\n((?:(?!```).)*?" + what + ".*?)```");
    }

    private String found(String pattern) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(readme)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(pattern + " is not in the README"))
                .group(1);
    }
}
