package io.rollcall.spring;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.mock.MockRegistry;
import io.rollcall.registration.Registration;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Tests what a container's health check or a rolling update sees if the registry gives an instance no traffic. */
@Tag("extended")
class DeploymentHealthTest {
    private static final OkHttpClient HTTP =
            new OkHttpClient.Builder().readTimeout(AWAIT_TIMEOUT).build();

    @ParameterizedTest
    @CsvSource({
        "nacos, /nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.1&port=7000&enabled=false, 200",
        "eureka, /eureka/apps/ORDERS/o-1/status?value=OUT_OF_SERVICE, 503"
    })
    void reportsOverrideLikeOldStarter(String scheme, String overridePath, int status) throws IOException {
        try (MockRegistry registry = MockRegistry.start();
                var app = TestApplication.start(
                        "orders",
                        URI.create(scheme + "://127.0.0.1:" + registry.port()),
                        "rollcall.instance.id=o-1",
                        "rollcall.instance.port=7000",
                        "rollcall.heartbeat=50ms")) {
            Registration registration = registrationOf(app);
            registration.awaitUp(AWAIT_TIMEOUT);

            send(new Request.Builder()
                    .url(registry.uri().resolve(overridePath).toString())
                    .put(RequestBody.EMPTY));
            await().until(() -> registration.state() == Registration.State.DRAINING);

            assertThat(requestHealth(app, "")).isEqualTo(status);
            assertThat(app.getBean("rollcallHealthIndicator", HealthIndicator.class)
                            .health()
                            .getDetails())
                    .containsKey("override");
            registration.drain();
            assertThat(requestHealth(app, "")).isEqualTo(503);
        }
    }

    @Test
    void onlyReadinessGroupWaitsForCacheOfEureka() throws IOException {
        AtomicBoolean isCached = new AtomicBoolean(true);
        try (MockRegistry registry = MockRegistry.start();
                HttpInstance cache = HttpInstance.start("eureka", "cache", exchange -> {
                    if (isCached.get() && exchange.getRequestURI().getPath().endsWith("/delta")) {
                        HttpInstance.sendResponse(exchange, 200, "{\"applications\":{\"application\":[]}}");
                    } else {
                        forward(exchange, registry.uri());
                    }
                });
                var app = TestApplication.start(
                        "orders",
                        URI.create("eureka://" + cache.instance().build().authority()),
                        "management.endpoint.health.probes.enabled=true",
                        "management.endpoint.health.probes.add-additional-paths=true")) {
            registrationOf(app).awaitUp(AWAIT_TIMEOUT);

            assertThat(requestHealth(app, "/readiness")).isEqualTo(503);
            assertThat(send(new Request.Builder().url("http://127.0.0.1:" + TestApplication.port(app) + "/readyz")))
                    .isEqualTo(503);
            assertThat(requestHealth(app, "/liveness")).isEqualTo(200);
            assertThat(requestHealth(app, "")).isEqualTo(200);

            isCached.set(false);
            await().atMost(Duration.ofSeconds(25)).until(() -> requestHealth(app, "/readiness") == 200);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http, rollcall.token",
        "consul, rollcall.token",
        "eureka, rollcall.password",
        "nacos, rollcall.password"
    })
    void onlyReadinessGroupWaitsForValidCredentials(String scheme, String property) throws IOException {
        try (MockRegistry registry = MockRegistry.builder().token("right").start();
                var app = TestApplication.start(
                        "orders",
                        URI.create(scheme + "://127.0.0.1:" + registry.port()),
                        "management.endpoint.health.probes.enabled=true",
                        property.endsWith("password") ? "rollcall.username=shop" : "unused=",
                        property + "=wrong")) {
            await().until(() -> registrationOf(app).lastError() != null);

            for (int probe = 0; probe < 30; probe++) {
                assertThat(requestHealth(app, "/readiness")).isEqualTo(503);
            }
            assertThat(requestHealth(app, "/liveness")).isEqualTo(200);

            app.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("rotated", Map.of(property, "right")));
            await().until(() -> requestHealth(app, "/readiness") == 200);
        }
    }

    private static void forward(HttpExchange exchange, URI target) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        boolean hasBody = exchange.getRequestMethod().matches("POST|PUT");
        Request request = new Request.Builder()
                .url(target.resolve(exchange.getRequestURI()).toString())
                .header("Accept", "application/json")
                .method(
                        exchange.getRequestMethod(),
                        hasBody ? RequestBody.create(body, MediaType.get("application/json")) : null)
                .build();
        try (Response response = HTTP.newCall(request).execute()) {
            byte[] responseBody = response.body().bytes();
            exchange.sendResponseHeaders(response.code(), responseBody.length == 0 ? -1 : responseBody.length);
            exchange.getResponseBody().write(responseBody);
            exchange.close();
        }
    }

    @Test
    void failsFastWithWrongToken() {
        try (MockRegistry registry = MockRegistry.builder().token("right").start()) {
            assertThatThrownBy(() -> SmallApplication.start(
                            "orders", registry.uri(), "rollcall.token=wrong", "rollcall.fail-fast=true"))
                    .hasStackTraceContaining("failed: 401");
        }
    }

    @Test
    void documentedReadinessGroupWaitsForRegistration() throws IOException {
        String[] documentedSettings = Files.readString(Path.of("../../docs/integrations/spring.md"))
                .lines()
                .filter(line -> line.startsWith("management.endpoint.health."))
                .toArray(String[]::new);
        try (MockRegistry registry = MockRegistry.builder().token("right").start();
                var app = TestApplication.builder(
                                "orders", registry.uri(), "rollcall.token=wrong", "rollcall.heartbeat=50ms")
                        .properties(documentedSettings)
                        .run()) {
            assertThat(requestHealth(app, "/readiness")).isEqualTo(503);
            assertThat(requestHealth(app, "")).isEqualTo(200);

            app.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("vault", Map.of("rollcall.token", "right")));
            registrationOf(app).awaitUp(AWAIT_TIMEOUT);
            assertThat(requestHealth(app, "/readiness")).isEqualTo(200);

            registrationOf(app).drain();
            assertThat(requestHealth(app, "/readiness")).isEqualTo(503);
        }
    }

    private static Registration registrationOf(ConfigurableApplicationContext app) {
        return app.getBean(RollcallRegistration.class).current().orElseThrow();
    }

    private static int requestHealth(ConfigurableApplicationContext app, String group) throws IOException {
        return send(new Request.Builder()
                .url("http://127.0.0.1:" + TestApplication.port(app) + "/actuator/health" + group));
    }

    private static int send(Request.Builder request) throws IOException {
        try (Response response = HTTP.newCall(request.build()).execute()) {
            return response.code();
        }
    }
}
