package io.rollcall.docs;

import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.ok;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.serviceUnavailable;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static com.github.tomakehurst.wiremock.stubbing.Scenario.STARTED;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.matching.StringValuePattern;
import io.rollcall.Rollcall;
import io.rollcall.docs.guide.OrderApplication;
import io.rollcall.http.ServiceCallException;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.request.Operation;
import io.rollcall.mock.upstream.Upstream;
import io.rollcall.mock.upstream.UpstreamInstance;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import okhttp3.MediaType;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Runs the recipes of the testing guides and wiremock.md as they are printed, and asserts what the text promises. Only
 * ports are replaced. The module tests/wiremock runs the complete tests of wiremock.md.
 */
@Tag("extended")
class TestingGuidesTest {
    private static final List<String> PAGES = List.of("guides/testing.md", "reference/wire-protocol.md");
    private static final Pattern TEST_CLASS = Pattern.compile("^class (\\w+Test) ", Pattern.MULTILINE);
    private static final String SPRING_IMPORTS = """
            import static org.assertj.core.api.Assertions.assertThat;
            import static org.springframework.test.web.client.match.MockRestRequestMatchers.requestTo;
            import static org.springframework.test.web.client.response.MockRestResponseCreators.withSuccess;
            import io.rollcall.spring.RollcallConnectionDetails;
            import java.util.List;
            import org.junit.jupiter.api.Test;
            import org.springframework.beans.factory.annotation.Autowired;
            import org.springframework.boot.restclient.test.autoconfigure.RestClientTest;
            import org.springframework.context.annotation.Bean;
            import org.springframework.http.MediaType;
            import org.springframework.test.web.client.MockRestServiceServer;
            """;

    private final MockRegistry registry = MockRegistry.start();
    private final Rollcall rollcall = connect(registry.uri().toString());
    private final List<WireMockServer> stubs = new ArrayList<>();

    @TempDir
    private Path folder;

    private Recipes guide;

    @BeforeEach
    void readGuide() throws IOException {
        guide = new Recipes(PAGES, folder);
    }

    @AfterEach
    void closeAll() throws IOException {
        rollcall.close();
        registry.close();
        stubs.forEach(WireMockServer::stop);
        guide.close();
    }

    static Stream<Named<String>> testClasses() {
        return PAGES.stream()
                .flatMap(page -> Recipes.codeBlocks(page).stream())
                .flatMap(code -> TEST_CLASS.matcher(code).results().map(name -> Named.of(name.group(1), code)));
    }

    @ParameterizedTest
    @MethodSource("testClasses")
    void printedTestPasses(String code) throws Exception {
        String source = (code.contains("import ") ? code : SPRING_IMPORTS + code)
                .replace("127.0.0.1:8848", "127.0.0.1:" + registry.port());
        String className =
                TEST_CLASS.matcher(code).results().findFirst().orElseThrow().group(1);

        EngineExecutionResults results = EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(guide.compile(source, className)))
                .execute();

        assertThat(results.allEvents().failed().map(event -> event.getRequiredPayload(TestExecutionResult.class)))
                .isEmpty();
        assertThat(results.testEvents().succeeded().count()).isPositive();
    }

    @Test
    void callReachesLivingUpstream() throws Exception {
        guide.run(guide.findInlineCode("kill()") + "; return null;", registry);

        assertThat(Stream.generate(this::callUsers).limit(10)).containsOnly(200);
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "3, 3", "10, 8"})
    void callerDropsKilledUpstreamsWhenClockAdvances(int instances, int killed) throws Exception {
        List<UpstreamInstance> users = startUsers(instances).instances();
        assertThat(rollcall.service("user-service").instances()).hasSize(instances);
        users.subList(0, killed).forEach(UpstreamInstance::kill);

        guide.run(guide.findInlineCode("clock().advance") + "; return null;", registry);

        assertThat(rollcall.service("user-service").instances())
                .extracting(ServiceInstance::id)
                .containsExactlyInAnyOrderElementsOf(
                        users.stream().skip(killed).map(UpstreamInstance::id).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"share(0.3)", "share(1.0)"})
    void faultOfLookupsFailsNoCallToKnownInstances(String share) throws Exception {
        startUsers(3);
        assertThat(callUsers()).isEqualTo(200);

        guide.run("return " + guide.findInlineCode("share(0.3)").replace("share(0.3)", share) + ";", registry);

        assertThat(Stream.generate(this::callUsers).limit(20)).containsOnly(200);
    }

    @Test
    void faultOfBothSourcesFailsFirstCall() throws Exception {
        startUsers(3);

        guide.run("return " + guide.findInlineCode("on(INSTANCES, EVENTS)") + ";", registry);

        assertThatThrownBy(this::callUsers).hasCauseInstanceOf(ServiceCallException.class);
    }

    @Test
    void frozenPushesFailCallToServiceOfEarlierTest() throws Exception {
        // Without fetches, the first call waits until the event stream is open.
        registry.faults().on(Operation.INSTANCES).hang().untilCleared();
        startUsers(1);
        assertThat(callUsers()).isEqualTo(200);
        registry.reset();

        guide.run("return " + guide.findInlineCode("on(INSTANCES, EVENTS)") + ";", registry);
        guide.run(guide.findInlineCode("freezePushes") + "; return null;", registry);
        startUsers(1);

        assertThatThrownBy(this::callUsers).hasCauseInstanceOf(ServiceCallException.class);
    }

    @Test
    void failedAssertionPrintsInstancesAndRequests() {
        registry.add("user-service", "http://10.0.0.1:8080", instance -> instance.version("1.4.0"));
        rollcall.service("user-service").instances();

        assertThatThrownBy(() -> assertThat(registry.instances()).isEmpty())
                .hasMessageContainingAll("serviceName=user-service", "port=8080", "status=UP", "version=1.4.0");
        assertThatThrownBy(() -> assertThat(registry.requests()).isEmpty())
                .hasMessageContainingAll("operation=", "services=[user-service]", "status=");
    }

    @Test
    void failingUpstreamRespondsToEveryRequestWith500() throws Exception {
        guide.run("return " + guide.findInlineCode("errors(1.0, 500)") + ";", registry);

        assertThat(Stream.generate(this::callUsers).limit(5)).containsOnly(500);
    }

    @Test
    void connectionDetailsReplaceConfiguredRegistry() throws Exception {
        startUsers(3);
        String bean = guide.findBlock("RollcallConnectionDetails").replace("8500", String.valueOf(registry.port()));
        Class<?> configuration = guide.compile(SPRING_IMPORTS + "class Container {\n" + bean + "}", "Container");

        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(
                        configuration, OrderApplication.class)
                .properties("rollcall.registry=http://127.0.0.1:1")
                .run()) {
            context.getBean(Rollcall.class).service("user-service").awaitInstances(3, AWAIT_TIMEOUT);
        }
    }

    @Test
    @Tag("process")
    void registryCommandServesConfiguredInstances() throws IOException {
        Files.writeString(
                folder.resolve("rollcall.yaml"),
                "services: {user-service: [{ip: 10.0.0.1, port: 80}, {ip: 10.0.0.2, port: 80}]}");

        assertServesTwoUsers(guide.findBlock("rollcall registry")
                .replace("rollcall registry", "java io.rollcall.cli.Main registry"));

        assertThat(folder.resolve("data")).isDirectory();
        assertThat(folder.resolve("access.log")).exists();
    }

    @Test
    @Tag("process")
    void wireMockCommandServesMappings() throws IOException {
        for (String entry : System.getProperty("java.class.path").split(":")) {
            Path jar = Path.of(entry);
            if (jar.getFileName().toString().matches("(wiremock-standalone|rollcall-contract)-.*\\.jar")) {
                Files.copy(jar, folder.resolve(jar.getFileName()));
            }
        }

        assertServesTwoUsers(guide.findBlock("wiremock.Run").strip() + " --bind-address 127.0.0.1");
    }

    private void assertServesTwoUsers(String command) {
        int port = ServerProcess.freePort();
        String script =
                "cd \"$1\" && CLASSPATH=$2 PATH=$JAVA_HOME/bin:$PATH exec " + command.strip() + " --port " + port;
        try (ChildProcess server = ChildProcess.startScript(
                Path.of("/bin/bash"), "-c", script, "bash", folder.toString(), System.getProperty("java.class.path"))) {
            await().ignoreExceptions().untilAsserted(() -> {
                try (Rollcall caller = connect("http://127.0.0.1:" + port)) {
                    assertThat(caller.service("user-service").instances())
                            .as(server.lines()::toString)
                            .hasSize(2);
                }
            });
        }
    }

    @ParameterizedTest(name = "{0} stubs, Retry-After: {1}")
    @CsvSource({"1, false, 503", "1, true, 200", "2, false, 200"})
    void retriesOnlyOnSecondStubOrWithRetryAfter(int stubCount, boolean retryAfter, int status) throws IOException {
        ResponseDefinitionBuilder failure = serviceUnavailable();
        if (retryAfter) {
            try (Recipes page = new Recipes("getting-started/wiremock.md", folder)) {
                String[] header = page.findInlineCode("Retry-After").split(": ");
                failure.withHeader(header[0], header[1]);
            }
        }
        WireMockServer firstStub = addStub();
        firstStub.stubFor(get("/").inScenario("retry")
                .whenScenarioStateIs(STARTED)
                .willReturn(failure)
                .willSetStateTo("failed"));
        firstStub.stubFor(
                get("/").inScenario("retry").whenScenarioStateIs("failed").willReturn(ok()));
        if (stubCount == 2) {
            addStub().stubFor(get("/").willReturn(ok()));
        }

        int lastStatus;
        do {
            lastStatus = callUsers();
        } while (firstStub.getAllServeEvents().isEmpty());

        assertThat(lastStatus).isEqualTo(status);
    }

    /** The body is a byte array, because OkHttp would append a charset to the type of a string. */
    @ParameterizedTest
    @CsvSource({
        "containing, application/json",
        "containing, application/json; charset=utf-8",
        "equalToIgnoreCase, application/json; charset=utf-8",
        "equalToIgnoreCase, application/json; charset=UTF-8"
    })
    void recommendedMatcherAcceptsContentType(String matcherName, String contentType) throws Exception {
        try (Recipes page = new Recipes("getting-started/wiremock.md", folder)) {
            StringValuePattern matcher =
                    (StringValuePattern) page.run("return " + page.findInlineCode(matcherName) + ";", registry);
            addStub().stubFor(post("/").withHeader("Content-Type", matcher).willReturn(ok()));
        }

        assertThat(call(new Request.Builder().post(RequestBody.create(new byte[2], MediaType.get(contentType)))))
                .isEqualTo(200);
    }

    private static Rollcall connect(String url) {
        return Rollcall.builder()
                .registry(url)
                .registryTimeout(AWAIT_TIMEOUT)
                .lookupTimeout(AWAIT_TIMEOUT)
                .build();
    }

    private Upstream startUsers(int instances) {
        return registry.upstream("user-service").instances(instances).start();
    }

    private WireMockServer addStub() {
        WireMockServer stub =
                new WireMockServer(options().bindAddress("127.0.0.1").dynamicPort());
        stubs.add(stub);
        stub.start();
        registry.add("user-service", "http://127.0.0.1:" + stub.port());
        return stub;
    }

    private int callUsers() {
        return call(new Request.Builder());
    }

    private int call(Request.Builder request) {
        try (Response response = rollcall.httpClient()
                .newCall(request.url("http://user-service/").build())
                .execute()) {
            return response.code();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
