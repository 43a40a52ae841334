package io.rollcall.readme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.testing.process.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs of docs/integrations/ai-tools.md with the page's arguments. Only the registry port differs. */
@Tag("process")
class ToolsTest {
    /** Six applications start concurrently. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final Path PROJECT = Path.of("..", "model-apps", "tools");
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** The long TTL keeps leases from expiring on a busy machine. */
    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofMinutes(10)).start();

    private final List<ChildProcess> processes = new ArrayList<>();
    private final String page = Files.readString(Path.of("../..", "docs/integrations/ai-tools.md"));
    private String classPath = Files.readString(PROJECT.resolve("target/class-path"));

    @TempDir
    private Path classes;

    ToolsTest() throws IOException {}

    @BeforeEach
    void compile() throws IOException {
        Path source = Files.writeString(classes.resolve("Tools.java"), found("~~~java\n(.*?)~~~"));
        int result = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-parameters",
                        "-cp",
                        classPath,
                        "-d",
                        classes.toString(),
                        source.toString(),
                        "src/test/resources/Caller.java");
        assertThat(result).isZero();
        classPath = classes + File.pathSeparator + classPath;
    }

    @AfterEach
    void end() {
        processes.forEach(ChildProcess::close);
        registry.close();
    }

    private String found(String pattern) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(page)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(pattern + " is not in the page"))
                .group(1);
    }

    /** Starts a program with the arguments that the page gives for {@code shown}, modified by {@code other}. */
    private ChildProcess start(String program, String shown, UnaryOperator<String> other) {
        String arguments =
                found("com.example." + shown + " \\S+arguments=\"([^\"]*)\"").replace("8848", "" + registry.port());
        List<String> command = new ArrayList<>(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(List.of("-cp", classPath, "com.example." + program));
        command.addAll(List.of(other.apply(arguments).split(" ")));
        ChildProcess started = ChildProcess.startScript(JAVA, command.toArray(String[]::new));
        processes.add(started);
        return started;
    }

    private ChildProcess startInventory() {
        return start("Inventory", "Inventory", shown -> shown);
    }

    private ChildProcess startSessionlessOrders() {
        return start(
                "Inventory",
                "Inventory",
                shown -> shown.replace("inventory", "orders").replace("STREAMABLE", "STATELESS"));
    }

    private void awaitInstances(String service, int count) {
        await().atMost(PATIENCE)
                .failFast(() -> assertThat(processes).allMatch(ChildProcess::isAlive))
                .until(() -> registry.instances(service).size() == count);
    }

    private HttpResponse<String> ask(String path) throws IOException, InterruptedException {
        RegisteredInstance agent = registry.instances("agent").get(0);
        URI uri = URI.create("http://" + agent.ip() + ":" + agent.port() + path);
        return HTTP.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }

    /** Makes 100 calls and returns the number of failures. After the tenth call, {@code end} stops a server. */
    private int failures(String tool, Runnable end) throws Exception {
        int failures = 0;
        for (int i = 0; i < 100; i++) {
            if (i == 10) {
                end.run();
            }
            failures += ask(tool).statusCode() == 200 ? 0 : 1;
        }
        return failures;
    }

    /** The programs in this test run with the class path that the build creates from the project's pom. */
    @Test
    void documentedDependenciesMatchProject() throws IOException {
        String built = Files.readString(PROJECT.resolve("pom.xml")).replaceAll("\\s+", "");

        assertThat(built).contains(found("(<parent>.*?)</parent>").replaceAll("\\s+", ""));
        assertThat(found("<dependencies>(.*?)</dependencies>")
                        .replaceAll("\\s+", "")
                        .split("(?=<dependency>)"))
                .hasSize(4)
                .allSatisfy(element -> assertThat(built).contains(element));
    }

    @Test
    void agentStartsBeforeServersAndSurvivesServerShutdown() throws Exception {
        String orders = " --spring.ai.mcp.client.streamable-http.connections.orders.url=http://orders";
        start("Caller", "Agent", shown -> shown + " --server.port=0" + orders);
        awaitInstances("agent", 1);
        assertThat(ask("/").body()).as("no server is there").isEqualTo("[]");

        List<ChildProcess> servers = List.of(startInventory(), startInventory(), startInventory());
        List<ChildProcess> sessionless = List.of(startSessionlessOrders(), startSessionlessOrders());
        awaitInstances("inventory", 3);
        awaitInstances("orders", 2);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(ask("/").body())
                        .isEqualTo("[\"inventory_price\",\"inventory_stock\",\"orders_price\",\"orders_stock\"]"));

        ChildProcess killed = withSession(servers);
        assertThat(failures("/inventory_stock", killed::kill)).isLessThanOrEqualTo(1);
        ChildProcess stopped = withSession(servers);
        assertThat(failures("/inventory_stock", stopped::terminate)).isLessThanOrEqualTo(1);
        assertThat(failures("/orders_stock", sessionless.get(0)::kill)).isLessThanOrEqualTo(1);

        stopped.awaitExit();
        assertThat(stopped.lines())
                .as("the session did not hold it up")
                .anyMatch(line -> line.contains("Graceful shutdown complete"));

        ChildProcess shown = start("Agent", "Agent", arguments -> arguments + " --server.port=0");
        assertThat(shown.awaitLine("inventory_stock")).isEqualTo(found("prints `([^`]*)`"));
    }

    private static ChildProcess withSession(List<ChildProcess> servers) {
        return servers.stream()
                .filter(server -> server.isAlive()
                        && server.lines().stream().anyMatch(line -> line.contains("Client initialize request")))
                .findFirst()
                .orElseThrow();
    }
}
