package io.rollcall.internal.okhttp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.call.CallRequest;
import io.rollcall.internal.call.shared.CallConfig;
import io.rollcall.internal.call.shared.CircuitBreakers;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.net.HeldPort;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.junit.jupiter.api.Test;

/** Tests that a shared instance takes over from a preview only if the caller cannot connect to the preview. */
class BrokenPreviewTest {
    private static final Request LANE_REQUEST =
            TestedService.request().header("x-lane", "pr-1").build();
    private static final CallConfig BREAKER_CONFIG = CallRuntime.config()
            .withCircuitBreaker(new CircuitBreakers(
                    CircuitBreakerConfig.custom()
                            .slidingWindowSize(2)
                            .minimumNumberOfCalls(2)
                            .waitDurationInOpenState(Duration.ofHours(1))
                            .build(),
                    Map.of(),
                    null));

    @Test
    void returnsErrorOfPreview() throws IOException {
        try (TestedService users = service(CallRuntime.config(), policy -> policy)) {
            putInLane(users, users.start(503));

            for (int i = 0; i < 20; i++) {
                assertThat(users.fetchBody(LANE_REQUEST)).isEqualTo("status 503");
            }
            ServiceInstance preview = users.balancer.choose(RequestContext.of("x-lane", "pr-1"));
            assertThat(users.fetchBody(LANE_REQUEST
                            .newBuilder()
                            .tag(ServiceInstance.class, preview)
                            .build()))
                    .isEqualTo("status 503");
        }
    }

    @Test
    void retriesInsideLane() throws IOException {
        try (TestedService users = service(CallRuntime.config(), policy -> policy)) {
            putInLane(users, users.start(503), users.start());

            assertThat(users.fetchBody(LANE_REQUEST)).isEqualTo("u-3");
        }
    }

    @Test
    void neitherHedgesNorRetriesOutsideLaneIfPreviewHangs() {
        try (TestedService users =
                service(CallRuntime.config(), policy -> policy.hedging(Hedging.after(Duration.ofMillis(10))))) {
            putInLane(users, users.startHanging());
            OkHttpClient shortTimeoutClient = users.client()
                    .newBuilder()
                    .readTimeout(Duration.ofMillis(300))
                    .build();

            assertThatThrownBy(() ->
                            shortTimeoutClient.newCall(LANE_REQUEST).execute().close())
                    .hasMessageContaining("no other instance in the lane pr-1");
            assertThat(users.servers.get(0).requests()).isEmpty();
        }
    }

    @Test
    void failsIfErrorsOpenCircuitBreakerOfPreview() throws IOException {
        try (TestedService users = service(BREAKER_CONFIG, policy -> policy)) {
            putInLane(users, users.start(500));
            users.fetchBody(LANE_REQUEST);
            users.fetchBody(LANE_REQUEST);

            assertThatThrownBy(() -> users.fetchBody(LANE_REQUEST)).hasMessageContaining("circuit breakers");
        }
    }

    @Test
    void usesSharedInstanceIfPreviewIsDeadEvenWithOpenCircuitBreaker() throws IOException {
        try (TestedService users =
                service(BREAKER_CONFIG, policy -> policy.outlierDetection(OutlierDetection.disabled()))) {
            HttpInstance preview = users.start();
            putInLane(users, preview);
            preview.close();

            for (int i = 0; i < 4; i++) {
                assertThat(users.fetchBody(LANE_REQUEST)).isEqualTo("u-1");
            }
        }
    }

    @Test
    void ejectsPreviewThatClosesEveryConnection() throws IOException {
        try (TestedService users = service(CallRuntime.config(), policy -> policy)) {
            putInLane(users, users.start(HttpInstance::dropConnection));

            for (int i = 0; i < 5; i++) {
                assertThat(users.fetchBody(LANE_REQUEST)).isEqualTo("u-1");
            }

            assertThat(users.ejections).containsExactly("u-2 no connection could be made");
            assertThat(users.servers.get(1).requests()).hasSize(3);
        }
    }

    @Test
    void ejectsDeadPreviewIfOtherClientTimesOutWhileConnecting() throws IOException {
        try (HeldPort deadPort = HeldPort.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                Rollcall rollcall = Rollcall.builder()
                        .registry("static:users=127.0.0.1:1,127.0.0.1:" + deadPort.port() + "?lane=pr-1")
                        .lookupTimeout(Duration.ofMinutes(1))
                        .defaultPolicy(policy -> policy.laneHeader("x-lane").attemptTimeout(Duration.ofMillis(50)))
                        .build()) {
            DiscoveredService users = rollcall.service("users");

            assertThatThrownBy(() -> users.callAsync(
                                    CallRequest.http("GET", "/").and("x-lane", "pr-1"),
                                    attempt -> new CompletableFuture<>())
                            .get())
                    .hasMessageContaining("lane pr-1");

            await().until(() ->
                    users.choose(RequestContext.of("x-lane", "pr-1")).port() == 1);
        }
    }

    /** Returns a service with the shared instance {@code u-1}. */
    private static TestedService service(CallConfig config, UnaryOperator<ServicePolicy.Builder> policy) {
        TestedService users =
                TestedService.on(CallRuntime.real(), config, builder -> policy.apply(builder.laneHeader("x-lane")));
        users.start();
        return users;
    }

    private static void putInLane(TestedService users, HttpInstance... previews) {
        users.balancer.update(users.servers.stream()
                .map(server -> server.instance()
                        .metadata("lane", List.of(previews).contains(server) ? "pr-1" : "")
                        .build())
                .toList());
    }
}
