package io.rollcall.mock;

import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.stubbing.StubMapping;
import io.rollcall.contract.RegistryContract;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tests that the published WireMock mappings match both the real registry and the contract. Each mapping includes a
 * sample request.
 */
class MappingsTest {
    @AutoClose("stop")
    private static final WireMockServer STUBS =
            new WireMockServer(options().dynamicPort().usingFilesUnderClasspath("io/rollcall/contract/wiremock"));

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final RegistryContract CONTRACT = new RegistryContract();
    private static final JsonMapper JSON = new JsonMapper();
    /** The fields whose values vary between registries or over time. */
    private static final Set<String> VARYING_FIELDS =
            Set.of("revision", "incarnation", "timestamp", "silentMillis", "leftMillis", "detail");

    @BeforeAll
    static void start() {
        STUBS.start();
    }

    private final MockRegistry registry = MockRegistry.start();

    @AfterEach
    void close() {
        registry.close();
    }

    static Stream<StubMapping> mappings() {
        return STUBS.getStubMappings().stream();
    }

    @ParameterizedTest
    @MethodSource("mappings")
    void respondsAsTheRegistryDoes(StubMapping mapping) throws Exception {
        JsonNode example = JSON.valueToTree(mapping.getMetadata()).get("example");
        assertThat(example).as("metadata.example of %s", mapping.getName()).isNotNull();
        registerMappedInstances(example.get("path").stringValue());

        Response stubResponse = send(URI.create(STUBS.baseUrl()), example);
        Response realResponse = send(registry.uri(), example);

        assertThat(stubResponse.headers().firstValue("Matched-Stub-Name"))
                .as("the mapping that responds to its example")
                .hasValue(mapping.getName());
        assertThat(stubResponse.status()).isEqualTo(realResponse.status());
        assertThat(headers(stubResponse)).isEqualTo(headers(realResponse));
        assertThat(normalizeBody(stubResponse.body())).isEqualTo(normalizeBody(realResponse.body()));
        assertThat(CONTRACT.responseFaults(
                        example.get("method").stringValue(),
                        example.get("path").stringValue(),
                        stubResponse.status(),
                        stubResponse.headers().firstValue("Content-Type").orElse(""),
                        stubResponse.body()))
                .isEmpty();
        if (example.get("path").stringValue().contains("/events")) {
            assertThat(CONTRACT.faultsBySchema("Instances", stubResponse.body()))
                    .isEmpty();
        }
    }

    @Test
    void everyClientOperationHasAMapping() {
        Set<String> paths = mappings()
                .map(mapping -> JSON.valueToTree(mapping.getMetadata()).at("/example"))
                .map(example -> example.get("method").stringValue() + " "
                        + CONTRACT.template(example.get("path").stringValue()))
                .collect(Collectors.toSet());

        CONTRACT.document().get("paths").properties().stream()
                .filter(path -> path.getKey().startsWith("/services"))
                .forEach(path -> Stream.of("get", "put", "post", "delete")
                        .filter(path.getValue()::has)
                        .forEach(method ->
                                assertThat(paths).contains(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
    }

    private void registerMappedInstances(String path) throws Exception {
        JsonNode list = JSON.readTree(send(
                        URI.create(STUBS.baseUrl()),
                        JSON.createObjectNode().put("method", "GET").put("path", "/services/user-service/instances"))
                .body());
        for (JsonNode instance : list.get("instances")) {
            register(instance);
        }
        if (path.contains("/replaced")) {
            register(((ObjectNode) list.get("instances").get(0))
                    .put("instanceId", "replaced")
                    .put("generation", 2));
        }
    }

    private void register(JsonNode instance) throws Exception {
        ObjectNode request = JSON.createObjectNode().put("method", "POST").put("path", "/services/register");
        assertThat(send(registry.uri(), request.set("body", instance)).status()).isEqualTo(201);
    }

    private static Response send(URI server, JsonNode example) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(server.resolve(example.get("path").stringValue()));
        if (example.has("ifNoneMatch")) {
            ObjectNode initialRequest = ((ObjectNode) example.deepCopy());
            initialRequest.remove("ifNoneMatch");
            request.header(
                    "If-None-Match",
                    send(server, initialRequest).headers().firstValue("ETag").orElseThrow());
        }
        if (example.has("body")) {
            request.header("Content-Type", "application/json");
        }
        request.method(
                example.get("method").stringValue(),
                example.has("body")
                        ? BodyPublishers.ofString(example.get("body").toString())
                        : BodyPublishers.noBody());
        if (example.get("path").stringValue().contains("/events")) {
            return firstEvent(request.build());
        }
        HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
        return new Response(response.statusCode(), response.headers(), response.body());
    }

    /** Reads only the first event, because the registry's streams never complete. */
    private static Response firstEvent(HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = HTTP.send(request, BodyHandlers.ofLines());
        try (Stream<String> lines = response.body()) {
            String data =
                    lines.filter(line -> line.startsWith("data: ")).findFirst().orElseThrow();
            return new Response(response.statusCode(), response.headers(), data.substring("data: ".length()));
        }
    }

    private record Response(int status, HttpHeaders headers, String body) {}

    private static Map<String, String> headers(Response response) {
        Map<String, String> headers = new TreeMap<>();
        for (String name : Set.of("Content-Type", "Cache-Control")) {
            headers.put(name, response.headers().firstValue(name).orElse(""));
        }
        for (String name : Set.of("ETag", "X-Rollcall-Incarnation")) {
            headers.put(name, response.headers().firstValue(name).isPresent() ? "any" : "");
        }
        return headers;
    }

    private static Object normalizeBody(String body) {
        return body.startsWith("{") ? maskVaryingFields(JSON.readTree(body)) : body;
    }

    private static JsonNode maskVaryingFields(JsonNode node) {
        if (node instanceof ObjectNode object) {
            VARYING_FIELDS.stream().filter(object::has).forEach(name -> object.put(name, "its own"));
        }
        node.forEach(MappingsTest::maskVaryingFields);
        return node;
    }
}
