package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.health.HealthCheck.Result;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.registry.Capability;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the behavior with a registry that lacks some capabilities. */
class CapabilitiesTest {
    private static final String USERS = "static:user-service=10.0.0.1:8080,10.0.0.2:8080";

    @Test
    void failsFastWithAdviceIfRegistrationIsUnsupported() {
        try (Rollcall rollcall = Rollcall.connect(USERS)) {
            assertThat(rollcall.capabilities()).doesNotContain(Capability.REGISTRATION);
            assertThatThrownBy(() -> rollcall.register(
                            ServiceInstance.named("order-service").port(8080).build()))
                    .isInstanceOf(RegistryException.class)
                    .hasMessageContaining("order-service cannot be registered at [" + USERS + "]")
                    .hasMessageContaining("only lists instances")
                    .hasMessageContaining("Next: ");
            assertThat(rollcall.registrations()).isEmpty();
        }
    }

    @Test
    void reportsStaticListAsSource() {
        try (Rollcall rollcall = Rollcall.connect(USERS)) {
            assertThat(rollcall.service("user-service").snapshot().source()).isEqualTo(ServiceSnapshot.Source.STATIC);
        }
    }

    @Test
    void explainsWhetherInstancesArePolled(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("services.json"), """
                {"services": {"user-service": ["10.0.0.1:8080", "10.0.0.2:8080"]}}
                """);
        try (Rollcall rollcall = Rollcall.connect(file.toUri())) {
            assertThat(rollcall.service("user-service").explain().toString())
                    .startsWith("user-service: 2 instances at revision 1 (polled, since the registry does not push, ");
        }
        try (MockRegistry registry = MockRegistry.start();
                HttpInstance instance = HttpInstance.start("user-service", "u-1");
                Rollcall rollcall = LongTimeouts.connect(registry.uri())) {
            rollcall.register(instance.instance().build());
            rollcall.service("user-service").awaitInstances(1, AWAIT_TIMEOUT);
            assertThat(rollcall.service("user-service").explain().toString()).doesNotContain("polled");
        }
    }

    @Test
    void readinessEqualsProcessHealthWithoutRegistration() throws Exception {
        Result[] db = {Result.down("refused")};
        try (Rollcall rollcall = Rollcall.builder()
                .registry(USERS)
                .healthCheck("db", () -> db[0])
                .healthCheckInterval(Duration.ofMillis(20))
                .healthCheckThresholds(1, 1)
                .drainDelay(Duration.ofMillis(20))
                .probes(0)
                .build()) {
            awaitReadiness(rollcall, "503 {\"ready\":false,\"reason\":\"db: refused\"}");

            db[0] = Result.up();
            awaitReadiness(rollcall, "200 {\"ready\":true}");

            assertThat(send(rollcall, "POST", "/drain")).isEqualTo("200 {\"drained\":true}");
            assertThat(send(rollcall, "GET", "/healthz/ready"))
                    .isEqualTo("503 {\"ready\":false,\"reason\":\"draining\"}");
        }
    }

    private static void awaitReadiness(Rollcall rollcall, String response) {
        await().until(() -> send(rollcall, "GET", "/healthz/ready"), response::equals);
    }

    /** Retries a request that gets no response, because the probe server aborts a slow exchange after 2 s. */
    private static String send(Rollcall rollcall, String method, String path) {
        return await().ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> sendOnce(rollcall, method, path), Objects::nonNull);
    }

    private static String sendOnce(Rollcall rollcall, String method, String path)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:"
                + Objects.requireNonNull(rollcall.probeAddress()).getPort() + path);
        var response = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(uri)
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .build(),
                        BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
