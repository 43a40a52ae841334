package io.rollcall.spring.propagation;

import static io.rollcall.spring.GatewayType.get;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import brave.context.slf4j.MDCScopeDecorator;
import brave.propagation.CurrentTraceContext;
import com.sun.net.httpserver.HttpExchange;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.call.Deadline;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.mock.MockRegistry;
import io.rollcall.server.Priority;
import io.rollcall.spring.GatewayType;
import io.rollcall.spring.Guides;
import io.rollcall.spring.TestApplication;
import io.rollcall.spring.http.RollcallBalanced;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import jakarta.servlet.Filter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import okhttp3.Headers;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.MDC;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Tests the section "Public applications" of the security guide. */
class PublicApplicationTest {
    private static final OkHttpClient HTTP =
            new OkHttpClient.Builder().readTimeout(AWAIT_TIMEOUT).build();
    private static final Map<String, String> INTERNAL_HEADERS = Map.of(
            Deadline.HEADER,
            "1",
            Priority.HEADER,
            "critical",
            "x-lane",
            "pr-1",
            "baggage",
            "x-lane=pr-1,x-rollcall-priority=critical");
    private static final Map<String, String> STANDARD_HEADERS =
            Map.of(RollcallHeaders.IDEMPOTENCY_KEY, "1", "Accept", "text/event-stream", "Upgrade", "websocket");
    private static final Pattern REMOVAL_FILTER = Pattern.compile("RemoveRequestHeader=\\S+");

    /** These settings override the guide's, as those of a config server do. */
    private static final String[] SHARED_SETTINGS = {
        "--rollcall.lanes.header=x-lane", "--rollcall.propagation.headers=x-canary", "--rollcall.server.shed-load=true"
    };

    private final MockRegistry registry = Fleet.registry();
    private final Fleet catalog = Fleet.start(registry, "catalog", "1.0.0");
    private final HttpInstance preview = HttpInstance.start("catalog", "preview");
    private final Fleet auth = Fleet.start(registry, "auth", "1.0.0");
    private final HttpInstance authPreview = HttpInstance.start("auth", "auth-preview");

    @AfterEach
    void stop() {
        catalog.close();
        preview.close();
        auth.close();
        authPreview.close();
        registry.close();
    }

    @Test
    void headersOfVisitorChangeNoCallByDefault() throws IOException {
        Map<String, String> headers = new HashMap<>(INTERNAL_HEADERS);
        headers.putAll(STANDARD_HEADERS);
        try (ConfigurableApplicationContext shop = TestApplication.builder("shop", registry.uri())
                .sources(Shop.class)
                .run()) {
            assertThat(getStatus(shop, Map.of())).isEqualTo(200);

            for (Map.Entry<String, String> header : headers.entrySet()) {
                getStatus(shop, Map.ofEntries(header));
                assertThat(getStatus(shop, Map.of()))
                        .as("another user after %s", header)
                        .isEqualTo(200);
            }
        }

        List<HttpExchange> calls = catalog.instance(1).requests();
        assertThat(calls)
                .hasSize(1 + 2 * headers.size())
                .extracting(call -> Map.copyOf(call.getRequestHeaders()))
                .containsOnly(Map.copyOf(calls.get(0).getRequestHeaders()));
    }

    @ParameterizedTest
    @EnumSource
    void documentedBlockIgnoresVisitorsHeadersButKeepsTestersRoute(GatewayType type) throws IOException {
        String yaml = Guides.snippet("security.md", "Public applications", "yaml");
        Map<String, String> headers = new HashMap<>(INTERNAL_HEADERS);
        headers.put("x-canary", "true");
        try (ConfigurableApplicationContext gateway = startGateway(type, yaml)) {
            assertThat(get(gateway, "/products", Map.of())).isEqualTo("u-1");
            assertThat(get(gateway, "/products", headers)).isEqualTo("u-1");
            assertThat(get(gateway, "/products", Map.of("baggage", "x-lane=pr-1,x-canary=true")))
                    .isEqualTo("u-1");
            assertThat(get(gateway, "/testers", Map.of("x-lane", "pr-2"))).isEqualTo("preview");
        }

        assertThat(catalog.instance(1).requests())
                .allSatisfy(request ->
                        assertThat(INTERNAL_HEADERS.keySet()).noneMatch(request.getRequestHeaders()::containsKey));
        List<HttpExchange> tokenChecks = auth.instance(1).requests();
        assertThat(tokenChecks)
                .hasSize(4)
                .extracting(call -> Map.copyOf(call.getRequestHeaders()))
                .containsOnly(Map.copyOf(tokenChecks.get(0).getRequestHeaders()));
    }

    @ParameterizedTest
    @CsvSource({"WEBFLUX, brave", "WEBFLUX, opentelemetry", "WEBMVC, brave", "WEBMVC, opentelemetry"})
    void documentedBlockKeepsTraceIdsInLogButDropsVisitorsBaggage(GatewayType type, String tracer) throws IOException {
        String traceId = "1".repeat(32);
        Map<String, String> headers =
                Map.of("traceparent", "00-" + traceId + "-" + "2".repeat(16) + "-01", "baggage", "x-lane=pr-1");
        SpringApplicationBuilder builder = createGateway(
                        type, Guides.snippet("security.md", "Public applications", "yaml"))
                .properties("test.tracer=" + tracer);
        if (tracer.equals("brave") && Guides.text("security.md").contains("MDCScopeDecorator.get()")) {
            builder.sources(TraceIdsInLog.class);
        }
        try (ConfigurableApplicationContext gateway = builder.run(SHARED_SETTINGS)) {
            assertThat(get(gateway, "/products", headers)).isEqualTo("u-1");

            assertThat(gateway.getBean(TokenCheck.class).loggedTraceId).isEqualTo(traceId);
        }

        assertThat(List.of(auth, catalog)).allSatisfy(service -> {
            var receivedHeaders = service.instance(1).requests().get(0).getRequestHeaders();
            assertThat(receivedHeaders.getFirst("traceparent")).contains(traceId);
            assertThat(receivedHeaders.getFirst("baggage")).isNull();
        });
    }

    @ParameterizedTest
    @EnumSource
    void ownCallsOfStagingGatewayFollowLane(GatewayType type) throws IOException {
        try (ConfigurableApplicationContext gateway = startGateway(type, "")) {
            assertThat(get(gateway, "/products", Map.of("x-lane", "pr-1"))).isEqualTo("preview");
        }

        assertThat(authPreview.requests()).hasSize(1);
    }

    private ConfigurableApplicationContext startGateway(GatewayType type, String yaml) {
        return createGateway(type, yaml).run(SHARED_SETTINGS);
    }

    private SpringApplicationBuilder createGateway(GatewayType type, String yaml) {
        addToLane("catalog", preview);
        addToLane("auth", authPreview);
        // The MVC gateway has no default filters, so each of its routes lists them.
        List<String> filters = new ArrayList<>();
        if (type == GatewayType.WEBMVC) {
            REMOVAL_FILTER.matcher(yaml).results().map(MatchResult::group).forEach(filters::add);
        }
        SpringApplicationBuilder builder = type.builder(registry.uri())
                .sources(TokenCheck.class)
                .initializers(Guides.addYaml(yaml))
                .properties(type.route(0, "/products", "lb://catalog", filters));
        filters.add("SetRequestHeader=x-lane, pr-1");
        return builder.properties(type.route(1, "/testers", "lb://catalog", filters));
    }

    private void addToLane(String service, HttpInstance server) {
        registry.add(
                service,
                "http://" + server.instance().build().authority(),
                instance -> instance.metadata("lane", "pr-1"));
    }

    private static int getStatus(ConfigurableApplicationContext app, Map<String, String> headers) throws IOException {
        Request request = new Request.Builder()
                .url("http://127.0.0.1:" + TestApplication.port(app) + "/products")
                .headers(Headers.of(headers))
                .build();
        try (Response response = HTTP.newCall(request).execute()) {
            return response.code();
        }
    }

    /** Makes a gateway call the service {@code auth} before it forwards a request. */
    static class TokenCheck {
        /** The value that Spring Boot's log pattern would print in the filter. */
        private volatile String loggedTraceId;

        @Bean
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
        GlobalFilter reactiveTokenCheck(@RollcallBalanced WebClient.Builder builder) {
            WebClient client = builder.baseUrl("http://auth/check").build();
            // handle() restores the thread-local values. Reactor's automatic propagation would affect all tests in the
            // JVM.
            Mono<Object> logRequest = Mono.just("request").handle((line, sink) -> loggedTraceId = MDC.get("traceId"));
            return (exchange, chain) -> logRequest
                    .then(client.get().retrieve().toBodilessEntity())
                    .flatMap(response -> chain.filter(exchange));
        }

        @Bean
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
        Filter servletTokenCheck(@RollcallBalanced RestClient.Builder builder) {
            RestClient client = builder.baseUrl("http://auth/check").build();
            return (request, response, chain) -> {
                loggedTraceId = MDC.get("traceId");
                client.get().retrieve().toBodilessEntity();
                chain.doFilter(request, response);
            };
        }
    }

    /** The guide's bean for Brave. */
    static class TraceIdsInLog {
        @Bean
        CurrentTraceContext.ScopeDecorator traceIdsInLog() {
            return MDCScopeDecorator.get();
        }
    }

    /** Calls the catalog through a circuit breaker that all users share, and that one failure opens. */
    @RestController
    static class Shop {
        private final CircuitBreaker breaker = CircuitBreaker.of(
                "catalog", CircuitBreakerConfig.custom().slidingWindowSize(1).build());
        private final ConfigurableApplicationContext app;

        Shop(ConfigurableApplicationContext app) {
            this.app = app;
        }

        @GetMapping("/products")
        String products() throws Exception {
            return breaker.executeCallable(() -> TestApplication.get(app, "http://catalog/"));
        }
    }
}
