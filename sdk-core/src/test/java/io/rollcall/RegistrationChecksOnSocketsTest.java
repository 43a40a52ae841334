package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.health.HealthCheck;
import io.rollcall.metrics.RollcallMetrics;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.RegistrationOptions;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Health checks of one of several services, with a registry, probes, metrics and real threads. */
class RegistrationChecksOnSocketsTest {
    private static final int CHECKS = 6;
    /** The number of consecutive late results that indicates thread starvation. A busy machine causes only a few. */
    private static final int STARVATION_THRESHOLD = 20;

    private final MockRegistry registry =
            MockRegistry.builder().ttl(ofSeconds(2)).heartbeat(ofMillis(200)).start();
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final Rollcall rollcall = LongTimeouts.builder(registry.uri())
            .drainDelay(ofMillis(50))
            .healthCheckInterval(ofMillis(50))
            .healthCheckTimeout(ofMillis(50))
            .healthCheckThresholds(1, STARVATION_THRESHOLD)
            .listener(RollcallMetrics.of(meters))
            .probes(0)
            .build();
    private final CountDownLatch released = new CountDownLatch(1);
    private final AtomicInteger interrupts = new AtomicInteger();

    @AfterEach
    void tearDown() {
        released.countDown();
        rollcall.close();
        registry.close();
    }

    @Test
    @Tag("extended")
    void hungChecksAffectOnlyTheirService() {
        Registration users = register("users", options -> options.healthCheck("ldap", HealthCheck.isTrue(() -> true)));
        users.awaitUp(AWAIT_TIMEOUT);
        Registration orders = register("orders", options -> {
            for (int i = 0; i < CHECKS; i++) {
                options.healthCheck("db-" + i, hangingUninterruptibly());
            }
        });

        await().until(() -> status("orders") == RegisteredStatus.DOWN);
        await().until(() -> interrupts.get() == CHECKS);
        await().during(ofSeconds(3)).until(() -> users.isUp() && status("users") == RegisteredStatus.UP);
        await().untilAsserted(() -> {
            assertThat(probeReadiness())
                    .startsWith("503")
                    .contains("orders", "db-0: ")
                    .doesNotContain("users");
            assertThat(healthyGauge("users")).isEqualTo(1);
        });

        assertThat(interrupts).hasValue(CHECKS);
        assertThat(orders.state()).isEqualTo(Registration.State.REGISTERED);
        assertThat(healthyGauge("orders")).isZero();
    }

    @Test
    void closingTheRegistrationThatIsDownMakesTheProcessReady() {
        register("users", options -> {}).awaitUp(AWAIT_TIMEOUT);
        Registration orders = register("orders", options -> options.healthCheck("db", HealthCheck.isTrue(() -> false)));
        await().until(() -> status("orders") == RegisteredStatus.DOWN);
        await().untilAsserted(
                        () -> assertThat(probeReadiness()).startsWith("503").contains("db: returned false"));

        orders.close();

        await().untilAsserted(() -> {
            assertThat(probeReadiness()).isEqualTo("200 {\"ready\":true,\"registrations\":1}");
            assertThat(meters.find("rollcall.registration.healthy")
                            .tag("service", "orders")
                            .gauges())
                    .isEmpty();
        });
    }

    private HealthCheck hangingUninterruptibly() {
        return () -> {
            while (released.getCount() > 0) {
                try {
                    released.await();
                } catch (InterruptedException e) {
                    interrupts.incrementAndGet();
                }
            }
            return HealthCheck.Result.up();
        };
    }

    private Registration register(String service, Consumer<RegistrationOptions.Builder> options) {
        return rollcall.register(
                ServiceInstance.named(service).host("127.0.0.1").port(80).build(), options);
    }

    private RegisteredStatus status(String service) {
        return registry.instances(service).stream()
                .map(instance -> instance.status())
                .findFirst()
                .orElse(RegisteredStatus.STARTING);
    }

    private double healthyGauge(String service) {
        return meters.get("rollcall.registration.healthy")
                .tag("service", service)
                .gauge()
                .value();
    }

    private String probeReadiness() {
        int port = Objects.requireNonNull(rollcall.probeAddress()).getPort();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/healthz/ready"))
                .timeout(AWAIT_TIMEOUT)
                .build();
        try {
            var response = HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
