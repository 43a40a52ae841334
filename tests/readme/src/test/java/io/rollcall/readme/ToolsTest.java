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
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(5);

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
        Path source = Files.writeString(classes.resolve("Tools.java"), findInPage("~~~java\n(.*?)~~~"));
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
    void stop() {
        processes.forEach(ChildProcess::close);
        registry.close();
    }

    private String findInPage(String pattern) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(page)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(pattern + " is not in the page"))
                .group(1);
    }

    /**
     * Starts a program with the arguments that the page gives for {@code documentedProgram}, modified by
     * {@code argumentEditor}.
     */
    private ChildProcess start(String program, String documentedProgram, UnaryOperator<String> argumentEditor) {
        String arguments = findInPage("com.example." + documentedProgram + " \\S+arguments=\"([^\"]*)\"")
                .replace("8848", "" + registry.port());
        List<String> command = new ArrayList<>(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(List.of("-cp", classPath, "com.example." + program));
        command.addAll(List.of(argumentEditor.apply(arguments).split(" ")));
        ChildProcess process = ChildProcess.startScript(JAVA, command.toArray(String[]::new));
        processes.add(process);
        return process;
    }

    private ChildProcess startInventory() {
        return start("Inventory", "Inventory", arguments -> arguments);
    }

    private ChildProcess startSessionlessOrders() {
        return start(
                "Inventory",
                "Inventory",
                arguments -> arguments.replace("inventory", "orders").replace("STREAMABLE", "STATELESS"));
    }

    private void awaitInstances(String service, int count) {
        await().atMost(STARTUP_TIMEOUT)
                .failFast(() -> assertThat(processes).allMatch(ChildProcess::isAlive))
                .until(() -> registry.instances(service).size() == count);
    }

    private HttpResponse<String> callAgent(String path) throws IOException, InterruptedException {
        RegisteredInstance agent = registry.instances("agent").get(0);
        URI uri = URI.create("http://" + agent.ip() + ":" + agent.port() + path);
        return HTTP.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }

    /** Makes 100 calls and returns the number of failures. After the tenth call, {@code stopServer} stops a server. */
    private int countFailures(String tool, Runnable stopServer) throws Exception {
        int failures = 0;
        for (int i = 0; i < 100; i++) {
            if (i == 10) {
                stopServer.run();
            }
            failures += callAgent(tool).statusCode() == 200 ? 0 : 1;
        }
        return failures;
    }

    /** The programs in this test run with the class path that the build creates from the project's pom. */
    @Test
    void documentedDependenciesMatchProject() throws IOException {
        String pom = Files.readString(PROJECT.resolve("pom.xml")).replaceAll("\\s+", "");

        assertThat(pom).contains(findInPage("(<parent>.*?)</parent>").replaceAll("\\s+", ""));
        assertThat(findInPage("<dependencies>(.*?)</dependencies>")
                        .replaceAll("\\s+", "")
                        .split("(?=<dependency>)"))
                .hasSize(4)
                .allSatisfy(element -> assertThat(pom).contains(element));
    }

    @Test
    void agentStartsBeforeServersAndSurvivesServerShutdown() throws Exception {
        String orders = " --spring.ai.mcp.client.streamable-http.connections.orders.url=http://orders";
        start("Caller", "Agent", arguments -> arguments + " --server.port=0" + orders);
        awaitInstances("agent", 1);
        assertThat(callAgent("/").body()).as("no server is there").isEqualTo("[]");

        List<ChildProcess> servers = List.of(startInventory(), startInventory(), startInventory());
        List<ChildProcess> statelessServers = List.of(startSessionlessOrders(), startSessionlessOrders());
        awaitInstances("inventory", 3);
        awaitInstances("orders", 2);
        await().atMost(STARTUP_TIMEOUT)
                .untilAsserted(() -> assertThat(callAgent("/").body())
                        .isEqualTo("[\"inventory_price\",\"inventory_stock\",\"orders_price\",\"orders_stock\"]"));

        ChildProcess killedServer = findServerWithSession(servers);
        assertThat(countFailures("/inventory_stock", killedServer::kill)).isLessThanOrEqualTo(1);
        ChildProcess stoppedServer = findServerWithSession(servers);
        assertThat(countFailures("/inventory_stock", stoppedServer::terminate)).isLessThanOrEqualTo(1);
        assertThat(countFailures("/orders_stock", statelessServers.get(0)::kill))
                .isLessThanOrEqualTo(1);

        stoppedServer.awaitExit();
        assertThat(stoppedServer.lines())
                .as("the session did not hold it up")
                .anyMatch(line -> line.contains("Graceful shutdown complete"));

        ChildProcess agent = start("Agent", "Agent", arguments -> arguments + " --server.port=0");
        assertThat(agent.awaitLine("inventory_stock")).isEqualTo(findInPage("prints `([^`]*)`"));
    }

    private static ChildProcess findServerWithSession(List<ChildProcess> servers) {
        return servers.stream()
                .filter(server -> server.isAlive()
                        && server.lines().stream().anyMatch(line -> line.contains("Client initialize request")))
                .findFirst()
                .orElseThrow();
    }
}
