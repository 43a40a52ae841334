package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.relay.InstanceSource;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a registry whose upstream registry has not reported a service yet. */
class FollowingRegistryHttpTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String LIST = "/services/users/instances";

    /** The outcome of requests to the upstream registry. */
    private volatile CompletableFuture<?> loadFuture = CompletableFuture.completedFuture(null);

    private final AtomicBoolean fetchedAll = new AtomicBoolean();
    private volatile Predicate<String> hasWaitingClient;

    @AutoClose
    private final MockRegistry registry = MockRegistry.builder()
            .source(new InstanceSource() {
                @Override
                public CompletionStage<?> load(String service) {
                    return loadFuture;
                }

                @Override
                public void onRegistryStart(Predicate<String> predicate) {
                    hasWaitingClient = predicate;
                }

                @Override
                public void onFullFetch() {
                    fetchedAll.set(true);
                }

                @Override
                public void onServiceChanged(String service) {}
            })
            .start();

    private final Api api = Api.of(registry);

    FollowingRegistryHttpTest() {
        registry.hold("users", null);
    }

    @Test
    void doesNotReturnEmptyListForUnloadedService() {
        Api.Response response = api.get(LIST);
        assertThat(response.status()).isEqualTo(202);
        assertThat(response.problem("detail")).contains("The instances of users are not known yet");

        registry.hold("users", List.of());

        assertThat(api.get(LIST).json().path("instances").isEmpty()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "/services, true",
        "/eureka/apps, true",
        "/eureka/apps/delta, true",
        "/eureka/vips/users, true",
        "/v1/catalog/services, true",
        "/v1/agent/services, true",
        "/nacos/v1/ns/service/list, true",
        "/nacos/v2/ns/service/list, true",
        "/v1/status/leader, false",
        "/nacos/v1/ns/operator/metrics, false",
        "/services/orders/instances, false"
    })
    void notifiesSourceIfClientListsServices(String path, boolean listsServices) {
        assertThat(getAsync(path).join().statusCode()).isEqualTo(200);

        assertThat(fetchedAll.get()).isEqualTo(listsServices);
    }

    @Test
    void blockingQueryForListWaitsForEveryService() {
        HttpHeaders headers = getAsync("/v1/catalog/services").join().headers();
        assertThat(hasWaitingClient.test("users")).isFalse();

        getAsync("/v1/catalog/services?index="
                + headers.firstValue("X-Consul-Index").orElseThrow());

        await().until(() -> hasWaitingClient.test("users"));
    }

    /** Sends a request without {@link Api}, which accepts only responses of the native protocol. */
    private CompletableFuture<HttpResponse<Void>> getAsync(String path) {
        return HTTP.sendAsync(
                HttpRequest.newBuilder(registry.uri().resolve(path)).build(), BodyHandlers.discarding());
    }

    @Test
    void reportsUnresponsiveUpstreamSeparately() {
        loadFuture = CompletableFuture.failedFuture(new TimeoutException());

        assertThat(api.get(LIST).status()).isEqualTo(424);

        registry.register(RegistrationRequest.of("users", "10.0.0.1", 1).build());
        assertThat(api.get(LIST).json().path("instances")).hasSize(1);
    }

    @Test
    void streamOmitsUnloadedServices() throws IOException {
        registry.hold("orders", List.of());
        try (EventStream stream = EventStream.open(registry.uri(), "service=users&service=orders")) {
            assertThat(stream.next().service()).isEqualTo("orders");

            registry.hold("users", List.of());

            assertThat(stream.next()).matches(event -> event.service().equals("users"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/health/service/users",
                "/v1/catalog/service/users",
                "/nacos/v1/ns/instance/list?serviceName=users",
                "/nacos/v3/client/ns/instance/list?serviceName=users",
                "/eureka/apps/USERS"
            })
    void emulatedApisReportUnloadedServiceAsUnavailable(String path) {
        assertThat(Api.status(registry, path)).isEqualTo(503);

        registry.hold(
                "users",
                List.of(RegistrationRequest.of("users", "10.0.0.1", 1).build().instance()));

        assertThat(Api.status(registry, path)).isEqualTo(200);
    }
}
