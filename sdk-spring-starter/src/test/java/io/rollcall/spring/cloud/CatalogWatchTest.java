package io.rollcall.spring.cloud;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.LongTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.HeartbeatMonitor;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ApplicationListener;

/** Tests the events that notify Spring Cloud of changed services and instances. */
class CatalogWatchTest {
    private static final Duration QUIET_PERIOD = Duration.ofMillis(400);

    @AutoClose
    private final MockRegistry registry = Fleet.registry();

    private final List<Object> eventValues = new CopyOnWriteArrayList<>();
    private final ApplicationListener<HeartbeatEvent> listener = event -> eventValues.add(event.getValue());
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallDiscoveryClientAutoConfiguration.class,
                    UtilAutoConfiguration.class))
            .withBean("listener", ApplicationListener.class, () -> listener)
            .withPropertyValues(LongTimeouts.properties(registry.uri(), "rollcall.discovery.catalog-interval=50ms"));

    @Test
    void publishesOneEventWhenServiceIsAddedOrRemoved() {
        app.run(context -> {
            assertNothingHappensFor(QUIET_PERIOD, 0);

            register("user-service", "u-1", "1.0.0");
            awaitEvents(1);
            assertNothingHappensFor(QUIET_PERIOD, 1);

            registry.deregister("user-service", "u-1");
            awaitEvents(2);
            assertThat(eventValues).doesNotHaveDuplicates();
            HeartbeatMonitor monitor = new HeartbeatMonitor();
            assertThat(eventValues).allMatch(monitor::update);
        });
    }

    @Test
    void publishesInstanceChangeOfRequestedService() {
        register("user-service", "u-1", "1.0.0");
        register("order-service", "o-1", "1.0.0");
        app.run(context -> {
            awaitEvents(1);
            context.getBean(DiscoveryClient.class).getInstances("user-service");
            assertNothingHappensFor(QUIET_PERIOD, 1);

            register("user-service", "u-1", "1.1.0");
            awaitEvents(2);
            register("user-service", "u-2", "1.1.0");
            awaitEvents(3);
            register("order-service", "o-2", "1.0.0");
            assertNothingHappensFor(QUIET_PERIOD, 3);
        });
    }

    @Test
    void watchesServiceRequestedThroughReactiveClient() {
        register("user-service", "u-1", "1.0.0");
        app.run(context -> {
            awaitEvents(1);
            context.getBean(ReactiveDiscoveryClient.class)
                    .getInstances("user-service")
                    .blockLast(AWAIT_TIMEOUT);

            registry.register(request("user-service", "u-2", "1.0.0"));

            awaitEvents(2);
        });
    }

    @Test
    void stopsWatchingUnregisteredService() {
        app.run(context -> {
            CloudCatalog catalog = context.getBean(CloudCatalog.class);
            context.getBean(DiscoveryClient.class).getInstances("wrong-name");

            await().until(() -> !catalog.isWatching("wrong-name"));
        });
    }

    @Test
    @Tag("extended")
    void publishesNoEventDuringRegistryOutage() {
        register("user-service", "u-1", "1.0.0");
        app.run(context -> {
            awaitEvents(1);
            context.getBean(DiscoveryClient.class).getInstances("user-service");

            registry.stop();
            assertNothingHappensFor(QUIET_PERIOD, 1);
            registry.restart();
            assertNothingHappensFor(QUIET_PERIOD, 1);
        });
    }

    @Test
    void keepsPollingAfterListenerError() {
        AtomicBoolean failing = new AtomicBoolean(true);
        ApplicationListener<HeartbeatEvent> failingListener = event -> {
            if (failing.getAndSet(false)) {
                throw new NoClassDefFoundError("a listener's bug");
            }
        };
        app.withBean("broken", ApplicationListener.class, () -> failingListener).run(context -> {
            register("user-service", "u-1", "1.0.0");
            await().untilFalse(failing);
            eventValues.clear();

            register("order-service", "o-1", "1.0.0");

            awaitEvents(1);
        });
    }

    private void register(String service, String id, String version) {
        registry.register(request(service, id, version));
    }

    private static RegistrationRequest request(String service, String id, String version) {
        return RegistrationRequest.of(service, "127.0.0.1", 9)
                .id(id)
                .metadata("version", version)
                .build();
    }

    private void awaitEvents(int count) {
        await().untilAsserted(() -> assertThat(eventValues).hasSize(count));
    }

    private void assertNothingHappensFor(Duration duration, int eventCount) {
        await().during(duration).untilAsserted(() -> assertThat(eventValues).hasSize(eventCount));
    }
}
