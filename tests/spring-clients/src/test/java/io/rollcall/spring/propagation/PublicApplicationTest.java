package io.rollcall.spring.propagation;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.call.Deadline;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.mock.MockRegistry;
import io.rollcall.server.Priority;
import io.rollcall.spring.SmallApplication;
import io.rollcall.spring.TestApplication;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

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

    private final MockRegistry registry = Fleet.registry();
    private final Fleet catalog = Fleet.start(registry, "catalog", "1.0.0");
    private final HttpInstance preview = HttpInstance.start("catalog", "preview");

    @AfterEach
    void stop() {
        catalog.close();
        preview.close();
        registry.close();
    }

    @Test
    void headersOfVisitorChangeNoCallByDefault() throws IOException {
        Map<String, String> headers = new HashMap<>(INTERNAL_HEADERS);
        headers.putAll(STANDARD_HEADERS);
        try (ConfigurableApplicationContext shop = SmallApplication.builder("shop", registry.uri())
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
    @CsvSource({"webflux, REACTIVE, default-filters", "webmvc, SERVLET, routes[0].filters"})
    void documentedFiltersRemoveInternalHeaders(String server, WebApplicationType type, String filtersKey)
            throws IOException {
        String prefix = "spring.cloud.gateway.server." + server + ".";
        List<String> filters = Pattern.compile("RemoveRequestHeader=\\S+")
                .matcher(Files.readString(Path.of("../../docs/guides/security.md")))
                .results()
                .map(MatchResult::group)
                .toList();
        try (ConfigurableApplicationContext gateway = TestApplication.builder(
                        "gateway",
                        registry.uri(),
                        "test.gateway=" + server,
                        "rollcall.lanes.header=x-lane",
                        "rollcall.server.shed-load=true",
                        prefix + "routes[0].id=catalog",
                        prefix + "routes[0].uri=lb://catalog",
                        prefix + "routes[0].predicates[0]=Path=/products",
                        prefix + filtersKey + "=" + String.join(",", filters))
                .web(type)
                .run()) {
            registry.add(
                    "catalog",
                    "http://" + preview.instance().build().authority(),
                    instance -> instance.metadata("lane", "pr-1"));

            assertThat(getStatus(gateway, INTERNAL_HEADERS)).isEqualTo(200);
        }

        assertThat(preview.requests()).isEmpty();
        assertThat(INTERNAL_HEADERS.keySet())
                .noneMatch(catalog.instance(1).requests().get(0).getRequestHeaders()::containsKey);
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
