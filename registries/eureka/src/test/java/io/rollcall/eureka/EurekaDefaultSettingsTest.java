package io.rollcall.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.process.EurekaProcess;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests discovery at a real server with Eureka's default settings, which include a response cache of 30 seconds. */
@Tag("slow")
@Timeout(400)
class EurekaDefaultSettingsTest {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration CACHE_DELAY = Duration.ofSeconds(40);

    @AutoClose
    private final EurekaProcess server = EurekaProcess.startWithDefaultSettings();

    private final Rollcall provider = connect();
    private final Rollcall caller = connect();

    private Rollcall connect() {
        return Rollcall.builder()
                .registry("eureka://127.0.0.1:" + server.uri().getPort())
                .drainDelay(Duration.ZERO)
                .build();
    }

    private Registration register(String service, int port) {
        Registration registration = provider.register(
                ServiceInstance.named(service).host("127.0.0.1").port(port).build());
        registration.awaitUp(AWAIT_TIMEOUT);
        return registration;
    }

    private List<String> listInstances(String service) {
        return caller.service(service).instances().stream()
                .map(instance -> instance.port() + "/" + instance.status())
                .sorted()
                .toList();
    }

    private void awaitInstances(String service, String... expectedInstances) {
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(listInstances(service)).containsExactly(expectedInstances));
    }

    @AfterEach
    void closeClients() {
        caller.close();
        provider.close();
    }

    @Test
    void keepsFirstListsWhileCachedRegistryIsOlder() {
        Registration stoppedInstance = register("orders", 8080);
        await().atMost(AWAIT_TIMEOUT).until(() -> provider.services().contains("orders"));
        provider.services(); // Puts the delta into the cache too.
        stoppedInstance.close();
        register("orders", 8081);
        register("users", 8082);

        ThrowingRunnable assertions = () -> {
            assertThat(listInstances("orders")).containsExactly("8081/UP");
            assertThat(listInstances("users")).containsExactly("8082/UP");
        };
        await().during(CACHE_DELAY).atMost(AWAIT_TIMEOUT).failFast(assertions).untilAsserted(assertions);
    }

    @Test
    void discoversAdditionDrainAndRemoval() {
        Registration firstInstance = register("orders", 8080);
        awaitInstances("orders", "8080/UP");
        awaitInstances("users");

        register("orders", 8081);
        register("users", 8082);
        firstInstance.drain();
        awaitInstances("orders", "8080/DRAINING", "8081/UP");
        awaitInstances("users", "8082/UP");

        firstInstance.close();
        awaitInstances("orders", "8081/UP");
    }

    @Test
    void findsUnusedServiceDuringOutageAndItsChangesAfterRestart() {
        register("orders", 8080);
        await().atMost(AWAIT_TIMEOUT).until(() -> caller.services().contains("orders"));

        server.kill();
        assertThat(listInstances("orders")).containsExactly("8080/UP");

        server.restart();
        register("orders", 8081);
        awaitInstances("orders", "8080/UP", "8081/UP");
    }
}
