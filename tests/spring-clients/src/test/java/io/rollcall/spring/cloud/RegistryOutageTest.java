package io.rollcall.spring.cloud;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.request.Operation;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.TestApplication;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Checks that a Spring Cloud application keeps serving while its registry is unreachable. */
class RegistryOutageTest {

    /** The timeout is long because an application loads many classes for its first response. */
    private final OkHttpClient http =
            new OkHttpClient.Builder().readTimeout(Duration.ofMinutes(2)).build();

    /** Spring Cloud's health indicators either list the services or probe the registry. */
    @ParameterizedTest
    @CsvSource({"SERVLET, true", "REACTIVE, false"})
    void keepsHealthStatusDuringOutage(WebApplicationType type, boolean listsServices) throws IOException {
        try (MockRegistry registry = MockRegistry.start();
                ConfigurableApplicationContext app = startApplication(registry.uri(), type, listsServices)) {
            app.getBean(RollcallRegistration.class).current().orElseThrow().awaitUp(AWAIT_TIMEOUT);
            Map<String, String> initialStatuses =
                    collectStatuses("", getJson(app, "/actuator/health"), new TreeMap<>());
            assertThat(initialStatuses)
                    .containsEntry("", "UP")
                    .containsKeys("/rollcall", "/discoveryComposite/discoveryClient", "/reactiveDiscoveryClients");

            registry.stop();
            // An update is sent immediately, whereas the next heartbeat may take 10 s.
            app.getBean(RollcallRegistration.class)
                    .current()
                    .orElseThrow()
                    .update(instance -> instance.metadata("rack", "r7"));
            await().until(() -> !getJson(app, "/actuator/info")
                    .at("/rollcall/registry")
                    .asString()
                    .equals("reachable"));

            JsonNode health = getJson(app, "/actuator/health");
            assertThat(collectStatuses("", health, new TreeMap<>())).isEqualTo(initialStatuses);
            assertThat(health.at("/components/rollcall/details/registry").asString())
                    .contains("127.0.0.1:" + registry.port());
            registry.restart();
        }
    }

    @Test
    void healthCheckListsNoServicesByDefault() throws IOException {
        try (MockRegistry registry = MockRegistry.start();
                ConfigurableApplicationContext app = TestApplication.start(
                        "order-service", registry.uri(), "rollcall.discovery.catalog-interval=0s")) {
            app.getBean(RollcallRegistration.class).current().orElseThrow().awaitUp(AWAIT_TIMEOUT);

            getJson(app, "/actuator/health");

            assertThat(registry.requests()).noneMatch(entry -> entry.request().operation() == Operation.SERVICES);
        }
    }

    private static ConfigurableApplicationContext startApplication(
            URI registry, WebApplicationType type, boolean listsServices) {
        return TestApplication.builder(
                        "order-service",
                        registry,
                        "spring.cloud.discovery.client.health-indicator.use-services-query=" + listsServices,
                        "management.endpoint.health.show-details=always",
                        "management.endpoints.web.exposure.include=health,info")
                .web(type)
                .run();
    }

    private static Map<String, String> collectStatuses(String path, JsonNode health, Map<String, String> statuses) {
        statuses.put(path, health.path("status").asString());
        health.path("components")
                .properties()
                .forEach(component -> collectStatuses(path + "/" + component.getKey(), component.getValue(), statuses));
        return statuses;
    }

    private JsonNode getJson(ConfigurableApplicationContext app, String path) throws IOException {
        Request request = new Request.Builder()
                .url("http://127.0.0.1:" + TestApplication.port(app) + path)
                .build();
        try (Response response = http.newCall(request).execute()) {
            assertThat(response.code()).isEqualTo(200);
            return new ObjectMapper().readTree(response.body().string());
        }
    }
}
