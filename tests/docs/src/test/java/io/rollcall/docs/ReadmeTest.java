package io.rollcall.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.ConsulAgent;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs of the README, the home page and the routing guide. Only the registry's port differs. */
@DisabledOnOs(OS.WINDOWS)
@Tag("process")
class ReadmeTest {
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(2);
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path SPRING_APPLICATION = ROOT.resolve("tests/spring-apps/boot-4.1/target/app.jar");
    /** A word that identifies each program's code block. */
    private static final Map<String, String> PROGRAM_MARKERS =
            Map.of("UserService.java", "HttpServer", "Canary.java", "weight\\(300\\)");

    @TempDir
    private Path folder;

    private final String readme =
            Files.readString(ROOT.resolve("README.md")) + Files.readString(ROOT.resolve("docs/guides/routing.md"));

    ReadmeTest() throws IOException {}

    @Test
    void springApplicationCallsPlainServiceThroughConsul() throws Exception {
        try (ConsulAgent consul = ConsulAgent.inMemory();
                ChildProcess service = run("UserService.java", consul.port());
                ChildProcess app = startSpringExample(consul.port());
                Rollcall observer = Rollcall.connect(consul.uri())) {
            service.awaitLine("user 42, from port ");
            app.awaitReady();
            observer.service("order-service").awaitInstances(1, STARTUP_TIMEOUT);
            ServiceInstance orderService = observer.service("order-service").choose();

            assertThat(orderService.env()).isEqualTo("prod");
            assertThat(getOrder(orderService.authority())).startsWith("an order of user 42, from port ");
        }
    }

    /** Runs the README's controller and configuration with the jars of a web application that has the starter. */
    private ChildProcess startSpringExample(int registryPort) throws IOException {
        Path libraries = Files.createDirectory(folder.resolve("lib"));
        try (FileSystem jar = FileSystems.newFileSystem(SPRING_APPLICATION);
                Stream<Path> files = Files.list(jar.getPath("BOOT-INF/lib"))) {
            Stream<Path> extraJars = Stream.of(
                            System.getProperty("java.class.path").split(":"))
                    .map(Path::of)
                    .filter(file -> file.getFileName()
                            .toString()
                            .matches("(spring-boot-restclient|spring-boot-http-client|rollcall-backend-consul)-.*"));
            for (Path library : Stream.concat(files, extraJars).toList()) {
                Files.copy(library, libraries.resolve(library.getFileName().toString()));
            }
        }
        String source = findCodeBlock("java", "class OrderController").replace("@RestController", """
                @org.springframework.boot.autoconfigure.EnableAutoConfiguration
                class Main {
                    public static void main(String[] args) {
                        Thread.currentThread().setContextClassLoader(Main.class.getClassLoader());
                        org.springframework.boot.SpringApplication.run(new Class<?>[] {Main.class, OrderController.class}, args);
                        System.out.println("ready");
                    }
                }
                @RestController""");
        return ChildProcess.startScript(
                Path.of(System.getProperty("java.home"), "bin", "java"),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                libraries + "/*",
                save("Main.java", source, registryPort).toString(),
                "--spring.config.location=file:"
                        + save("application.yaml", findCodeBlock("yaml", "rollcall:"), registryPort),
                "--server.port=0");
    }

    /** A split starts at a random position, so one run in ten explains a call to the canary instead. */
    @Test
    void canaryProgramPrintsShownExplanation() throws Exception {
        String output = runCanary();
        for (int run = 0; run < 10 && output.contains("here version 2.x"); run++) {
            output = runCanary();
        }

        assertThat(maskVaryingParts(output))
                .contains(maskVaryingParts(findCodeBlock("text", "search:").strip()));
    }

    private String runCanary() throws Exception {
        try (MockRegistry registry = MockRegistry.start();
                ChildProcess canary = run("Canary.java", registry.port())) {
            assertThat(canary.awaitExit()).as(canary.lines()::toString).isZero();
            return String.join("\n", canary.lines());
        }
    }

    @Test
    void canaryPropertiesSplitCalls() throws Exception {
        try (MockRegistry registry = MockRegistry.start();
                ChildProcess stable = run("UserService.java", registry.port())) {
            stable.awaitLine("user 42, from port ");
            try (ChildProcess caller = run("UserService.java", callerOfHomePage(), registry.port())) {
                assertThat(caller.awaitExit()).as(caller.lines()::toString).isZero();
                assertThat(caller.lines()).first().asString().startsWith("user 42, from port ");
            }
            registry.upstream("user-service")
                    .instances(1)
                    .metadata("version", "2.0.0")
                    .start();
            await().atMost(STARTUP_TIMEOUT)
                    .until(() -> registry.instances("user-service").size() == 2);
            Path yaml = save("application.yaml", findCodeBlock("yaml", "split:"), registry.port());

            try (ChildProcess app = startOrderService(yaml, registry)) {
                RegisteredInstance instance = awaitRegistration(app, registry);
                List<String> orders = new ArrayList<>();
                for (int i = 0; i < 100; i++) {
                    orders.add(getOrder(instance.ip() + ":" + instance.port()));
                }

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
                SPRING_APPLICATION,
                List.of("-Drollcall.registry=" + registry.uri()),
                "--spring.config.additional-location=file:" + yaml,
                "--spring.application.name=order-service",
                "--server.port=0");
    }

    private static RegisteredInstance awaitRegistration(ChildProcess app, MockRegistry registry) {
        await("the application")
                .atMost(STARTUP_TIMEOUT)
                .failFast(() ->
                        assertThat(app.isAlive()).as(app.lines()::toString).isTrue())
                .until(() -> !registry.instances("order-service").isEmpty());
        return registry.instances("order-service").get(0);
    }

    private static String getOrder(String authority) throws IOException {
        try (InputStream response =
                URI.create("http://" + authority + "/orders/7").toURL().openStream()) {
            return new String(response.readAllBytes(), UTF_8);
        }
    }

    /** Saves a program from the README, and runs the README's command for it in the repository root. */
    private ChildProcess run(String program, int registryPort) throws IOException {
        return run(program, findCodeBlock("java", PROGRAM_MARKERS.get(program)), registryPort);
    }

    private ChildProcess run(String program, String source, int registryPort) throws IOException {
        Path file = save(program, source, registryPort);
        String command = findInReadme("(java -cp \\S+) " + program) + " " + file;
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

    private Path save(String name, String content, int registryPort) throws IOException {
        return Files.writeString(
                folder.resolve(name), content.replaceAll("localhost:(8848|8500)", "localhost:" + registryPort));
    }

    private String findCodeBlock(String language, String marker) {
        return findInReadme("```" + language + "\n((?:(?!```).)*?" + marker + ".*?)```");
    }

    private String findInReadme(String pattern) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(readme)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(pattern + " is not in the README"))
                .group(1);
    }
}
