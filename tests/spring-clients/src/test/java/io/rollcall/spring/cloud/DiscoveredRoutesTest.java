package io.rollcall.spring.cloud;

import static io.rollcall.spring.GatewayType.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.mock.request.Operation;
import io.rollcall.spring.GatewayType;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.process.EurekaProcess;
import io.rollcall.testing.process.RealTime;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests the routes of a gateway's discovery locator, and both discovery clients, while the registry has trouble. */
class DiscoveredRoutesTest {
    private static final Duration CATALOG_INTERVAL = Duration.ofMillis(100);

    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().refreshCallers(false).start();

    @AutoClose
    private final HttpInstance orders = HttpInstance.start("orders", "o-1");

    /** With Consul, Rollcall retains instances only if at least two have disappeared. */
    @AutoClose
    private final HttpInstance secondOrders = HttpInstance.start("orders", "o-2");

    @ParameterizedTest
    @ValueSource(strings = {"http", "eureka", "consul"})
    void keepsRouteWhenRegistryRestartsEmpty(String scheme) throws IOException {
        addOrders();
        try (ConfigurableApplicationContext gateway =
                startGateway(URI.create(scheme + "://127.0.0.1:" + registry.port()))) {
            awaitRoute(gateway);

            registry.restartEmpty();

            assertKeepsService(gateway);
        }
    }

    @Test
    @Tag("slow")
    void keepsRouteWhenRealEurekaRestartsEmpty() throws IOException {
        try (EurekaProcess eureka = EurekaProcess.startWithDefaultSettings();
                TcpProxy registrantsLink = TcpProxy.to(eureka.uri());
                Rollcall registrant = LongTimeouts.builder()
                        .registry("eureka://127.0.0.1:"
                                + registrantsLink.address().getPort())
                        .drainDelay(Duration.ZERO)
                        .build();
                ConfigurableApplicationContext gateway = startGateway(eureka.uri("poll=1s"))) {
            registrant.register(orders.instance().build());
            awaitRoute(gateway);
            registrantsLink.refuse(); // The instance must not register again during the test.

            eureka.restartEmpty();

            assertKeepsService(gateway);
        }
    }

    @Test
    void addsRouteAfterFailedFirstLookup() {
        addOrders();
        registry.faults().on(Operation.INSTANCES, Operation.EVENTS).respond(500).untilCleared();
        try (ConfigurableApplicationContext gateway = startGateway(registry.uri())) {
            // The gateway rebuilds its routes for the first events, which would hide the fault.
            awaitPolls();

            registry.faults().clear();

            awaitRoute(gateway);
        }
    }

    private void awaitPolls() {
        long initialPolls = countPolls();
        await().until(() -> countPolls() > initialPolls + 20);
    }

    private long countPolls() {
        return registry.requests().stream()
                .filter(entry -> entry.request().operation() == Operation.SERVICES)
                .count();
    }

    private void addOrders() {
        registry.add("orders", "http://" + orders.instance().build().authority());
        registry.add("orders", "http://" + secondOrders.instance().build().authority());
    }

    private static ConfigurableApplicationContext startGateway(URI registry) {
        return GatewayType.WEBFLUX
                .builder(registry)
                .properties(
                        "rollcall.registration.enabled=false",
                        "rollcall.discovery.catalog-interval=" + CATALOG_INTERVAL,
                        "spring.cloud.gateway.server.webflux.discovery.locator.enabled=true",
                        "spring.cloud.gateway.server.webflux.discovery.locator.lower-case-service-id=true")
                .run();
    }

    private static void awaitRoute(ConfigurableApplicationContext gateway) {
        await().until(() -> get(gateway, "/orders/1", Map.of()).startsWith("o-"));
    }

    private static void assertKeepsService(ConfigurableApplicationContext gateway) throws IOException {
        Rollcall rollcall = gateway.getBean(Rollcall.class);
        await().ignoreExceptions()
                .until(() -> !rollcall.services().contains("orders")
                        && !rollcall.service("orders").retained().isEmpty());

        for (int poll = 0; poll < 10; poll++) {
            RealTime.sleep(CATALOG_INTERVAL);
            assertThat(get(gateway, "/orders/1", Map.of())).startsWith("o-");
            assertThat(gateway.getBean(DiscoveryClient.class).getServices()).contains("orders");
            assertThat(gateway.getBean(ReactiveDiscoveryClient.class)
                            .getServices()
                            .collectList()
                            .block())
                    .contains("orders");
        }
    }
}
