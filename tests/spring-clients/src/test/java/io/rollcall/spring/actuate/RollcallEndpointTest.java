package io.rollcall.spring.actuate;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.TestApplication;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** {@code /actuator/rollcall} and health of a whole application, over real sockets. */
class RollcallEndpointTest {

    private static final OkHttpClient HTTP = new OkHttpClient();

    private static MockRegistry registry;
    private static ConfigurableApplicationContext app;

    @BeforeAll
    static void start() {
        registry = MockRegistry.builder()
                .refreshCallers(false)
                .ttl(Duration.ofHours(1))
                .start();
        registerUser("u-1", "1.4.0");
        registerUser("u-2", "2.0.0");
        app = TestApplication.start(
                "order-service",
                registry.uri(),
                "rollcall.registry=http://shop:very-secret@127.0.0.1:" + registry.port(),
                "rollcall.services.user-service.strategy=round-robin",
                "rollcall.services.user-service.routes[0].when.x-canary=true",
                "rollcall.services.user-service.routes[0].to.version=2.x",
                "rollcall.services.user-service.timeout=2s",
                "rollcall.services.user-service.bulkhead.max-concurrent-calls=50",
                "rollcall.rules=classpath:rules/rules.yaml",
                "management.endpoints.web.exposure.include=rollcall,health,info",
                "management.endpoint.health.probes.enabled=true",
                "management.endpoint.health.group.readiness.include=readinessState,rollcall",
                "management.endpoint.health.group.readiness.show-details=always");
        app.getBean(RollcallRegistration.class).current().orElseThrow().awaitUp(AWAIT_TIMEOUT);
    }

    @AfterAll
    static void stop() {
        app.close();
        registry.close();
    }

    /** Restarts the application, for tests that need its initial state or that change its state. */
    private static void restart() {
        stop();
        start();
    }

    @Test
    void infoShowsRegistrationAndRegistry() throws IOException {
        JsonNode info = getJson("/actuator/info").path("rollcall");
        assertThat(info.path("discoveryRegistries").path(0).asString())
                .isEqualTo("http://127.0.0.1:" + registry.port());

        JsonNode registration = info.path("registrations").path(0);

        assertThat(registration.path("service").asString()).isEqualTo("order-service");
        assertThat(registration.path("state").asString()).isEqualTo("REGISTERED");
        assertThat(registration.has("host")).isFalse();
    }

    @Test
    void infoContributorCanBeDisabled() {
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(RollcallAutoConfiguration.class, RollcallEndpointAutoConfiguration.class))
                .withPropertyValues("rollcall.registry=" + registry.uri(), "management.info.rollcall.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(RollcallInfoContributor.class));
    }

    @Test
    void showsRegistrationsServicesAndRules() throws IOException {
        app.getBean(Rollcall.class).service("user-service").awaitInstances(2, AWAIT_TIMEOUT);

        JsonNode state = getJson("/actuator/rollcall");

        JsonNode registration = state.path("registrations").path(0);
        assertThat(registration.path("service").asString()).isEqualTo("order-service");
        assertThat(registration.path("port").asInt()).isEqualTo(TestApplication.port(app));
        assertThat(registration.path("state").asString()).isEqualTo("REGISTERED");
        assertThat(registration.path("up").asBoolean()).isTrue();
        JsonNode users = state.path("services").path(0);
        assertThat(users.path("name").asString()).isEqualTo("user-service");
        assertThat(users.path("instances").size()).isEqualTo(2);
        assertThat(users.path("instances")
                        .path(0)
                        .path("metadata")
                        .path("version")
                        .asString())
                .isEqualTo("1.4.0");
        assertThat(users.path("policy").path("strategy").asString()).isEqualTo("round-robin");
        assertThat(users.path("policy").path("routes").size()).isEqualTo(1);
        assertThat(state.path("rules").path("location").asString()).isEqualTo("classpath:rules/rules.yaml");
    }

    @Test
    void showsTimeoutsBulkheadAndBalancingSettingsOfPolicy() throws IOException {
        app.getBean(Rollcall.class).service("user-service").awaitInstances(2, AWAIT_TIMEOUT);

        JsonNode policy = getJson("/actuator/rollcall").path("services").path(0).path("policy");

        assertThat(policy.path("timeout").asString()).isEqualTo("PT2S");
        assertThat(policy.path("attemptTimeout").asString()).isEqualTo("none");
        assertThat(policy.path("bulkhead").asString()).contains("maxConcurrentCalls=50");
        assertThat(policy.propertyNames())
                .contains("drainingAsLastResort", "slowStart", "loadWeights", "locality", "instancesPerCaller");
    }

    @Test
    void showsTheLastErrorAndNoSecretWhileTheRegistryIsDown() throws IOException {
        app.getBean(Rollcall.class).service("another-service");
        registry.stop();
        // An update is sent immediately, whereas the next heartbeat may take 10 s.
        app.getBean(RollcallRegistration.class)
                .current()
                .orElseThrow()
                .update(instance -> instance.metadata("rack", "r7"));
        await().ignoreExceptions()
                .until(() -> getJson("/actuator/rollcall")
                        .path("registrations")
                        .path(0)
                        .has("lastError"));

        assertThat(get("/actuator/rollcall")).doesNotContain("very-secret");
        assertThat(get("/actuator/health/readiness")).doesNotContain("very-secret");
        restart();
    }

    @Test
    void explainsInstanceSelectionForRequest() throws IOException {
        JsonNode explanation = getJson("/actuator/rollcall/explain/user-service");
        assertThat(explanation.path("service").asString()).isEqualTo("user-service");
        assertThat(explanation.path("candidates").size()).isEqualTo(2);
        assertThat(explanation.path("strategy").asString()).isEqualTo("round-robin");

        JsonNode canary = getJson("/actuator/rollcall/explain/user-service?attribute=x-canary%3Dtrue&key=k");
        assertThat(canary.path("choice").asString()).isEqualTo("u-2");
        assertThat(canary.path("candidates").size()).isEqualTo(1);
    }

    @Test
    void returns404ForUnknownServiceWithoutWatchingIt() throws IOException {
        restart(); // Other tests watch a service.

        assertThat(getStatus("/actuator/rollcall/explain/wrong-name")).isEqualTo(404);
        assertThat(getStatus("/actuator/rollcall/explain/a%20b")).isEqualTo(404);
        assertThat(getStatus("/actuator/rollcall/other/user-service")).isEqualTo(404);
        assertThat(getStatus("/actuator/rollcall/explain/user-service?attribute=nonsense"))
                .isEqualTo(400);
        assertThat(app.getBean(Rollcall.class).watchedServices()).isEmpty();
    }

    @Test
    void failsReadinessWhileDraining() throws IOException {
        assertThat(getStatus("/actuator/health/readiness")).isEqualTo(200);
        assertThat(getJson("/actuator/health/readiness")
                        .path("components")
                        .path("rollcall")
                        .path("status")
                        .asString())
                .isEqualTo("UP");

        app.getBean(RollcallRegistration.class).current().orElseThrow().drain();

        assertThat(getStatus("/actuator/health/readiness")).isEqualTo(503);
        assertThat(getStatus("/actuator/health/liveness")).isEqualTo(200);
        restart();
    }

    @Test
    void existsOnlyIfExposedAndActuatorIsOptional() {
        ApplicationContextRunner runner = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(RollcallAutoConfiguration.class, RollcallEndpointAutoConfiguration.class))
                .withPropertyValues("rollcall.registry=" + registry.uri());
        runner.run(context -> assertThat(context).doesNotHaveBean(RollcallEndpoint.class));
        runner.withPropertyValues("management.endpoints.web.exposure.include=rollcall")
                .run(context -> assertThat(context).hasSingleBean(RollcallEndpoint.class));
        runner.withClassLoader(new FilteredClassLoader("org.springframework.boot.actuate"))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("rollcallEndpoint"));
    }

    @Test
    void masksPasswordInMetadata() throws IOException {
        var instance =
                app.getBean(DiscoveryClient.class).getInstances("user-service").get(0);

        assertThat(instance.getMetadata()).containsEntry("user.password", "very-secret");
        assertThat(List.of(get("/actuator/rollcall"), instance.toString()))
                .allSatisfy(
                        output -> assertThat(output).contains("user.password").doesNotContain("very-secret"));
    }

    private static void registerUser(String id, String version) {
        int port = id.charAt(id.length() - 1); // Callers merge instances that have the same address.
        registry.register(RegistrationRequest.of("user-service", "127.0.0.1", port)
                .id(id)
                .metadata("version", version)
                .metadata("user.password", "very-secret")
                .build());
    }

    private JsonNode getJson(String path) throws IOException {
        return new ObjectMapper().readTree(get(path));
    }

    private String get(String path) throws IOException {
        try (Response response = call(path)) {
            return response.body().string();
        }
    }

    private int getStatus(String path) throws IOException {
        try (Response response = call(path)) {
            return response.code();
        }
    }

    private Response call(String path) throws IOException {
        return HTTP.newCall(new Request.Builder()
                        .url("http://127.0.0.1:" + TestApplication.port(app) + path)
                        .build())
                .execute();
    }
}
