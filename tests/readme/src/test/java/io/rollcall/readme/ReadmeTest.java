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

            Path yaml = save("application.yaml", shown("yaml", "rollcall:"), registry);
            try (ChildProcess app = ChildProcess.startJar(
                    ROOT.resolve("tests/spring-apps/boot-4.1/target/app.jar"),
                    List.of("-Drollcall.registry=" + registry.uri()),
                    "--spring.config.additional-location=file:" + yaml,
                    "--spring.application.name=order-service",
                    "--server.port=0")) {
                await("the application")
                        .atMost(PATIENCE)
                        .failFast(() -> assertThat(app.isAlive())
                                .as(app.lines()::toString)
                                .isTrue())
                        .until(() -> !registry.instances("order-service").isEmpty());
                RegisteredInstance own = registry.instances("order-service").get(0);

                assertThat(own.metadata()).containsEntry("env", "prod");
                URL order = new URL("http://" + own.ip() + ":" + own.port() + "/orders/7");
                try (InputStream response = order.openStream()) {
                    assertThat(response).asString(UTF_8).startsWith("an order of user 42, from port ");
                }
            }
        }
    }

    /** Saves a program from the README, and runs the README's command for it in the repository root. */
    private ChildProcess run(String program, MockRegistry registry) throws IOException {
        Path file = save(program, shown("java", "class " + program.replace(".java", " ")), registry);
        String command = found("(java -cp \\S+) " + program) + " " + file;
        return ChildProcess.startScript(
                Path.of("/bin/bash"), "-c", "cd " + ROOT + " && PATH=$JAVA_HOME/bin:$PATH exec " + command);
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
