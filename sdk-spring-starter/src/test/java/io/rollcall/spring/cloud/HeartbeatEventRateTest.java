package io.rollcall.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.request.Operation;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.VirtualScheduler;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on virtual time when {@link CatalogWatch} publishes, because a gateway rebuilds all routes for each event. */
class HeartbeatEventRateTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final MockRegistry registry = Fleet.registry();
    private final Rollcall rollcall = LongTimeouts.builder(registry.uri()).build();
    private final CloudCatalog catalog = new CloudCatalog(rollcall, true);
    private final VirtualScheduler time = new VirtualScheduler();
    private final List<Long> eventMillis = new ArrayList<>();
    private final AtomicBoolean hasListener = new AtomicBoolean();
    private final CatalogWatch watch = new CatalogWatch(
            catalog,
            event -> eventMillis.add(time.elapsed().toMillis()),
            hasListener::get,
            Duration.ofSeconds(10),
            () -> time);

    @BeforeEach
    void start() {
        registry.register(RegistrationRequest.of("users", "127.0.0.1", 1).build());
        watch.start();
        time.runDue();
        eventMillis.clear();
    }

    @AfterEach
    void stop() {
        watch.stop();
        rollcall.close();
        registry.close();
    }

    @Test
    void publishesRolloutWithNextPoll() {
        addInstance("users", 2);
        time.advance(Duration.ofSeconds(3));
        addInstance("users", 3);
        time.advance(Duration.ofSeconds(30));

        assertThat(eventMillis).containsExactly(10_000L);
    }

    @Test
    void publishesFirstInstancesImmediatelyButAtMostOncePerSecond() {
        addInstance("orders", 1);
        addInstance("stock", 1);
        addInstance("bills", 1);
        time.advance(Duration.ofMillis(1_500));
        addInstance("mail", 1);
        time.advance(Duration.ofSeconds(3));
        addInstance("search", 1);

        assertThat(eventMillis).containsExactly(0L, 1_000L, 2_000L, 4_500L);
    }

    @Test
    void publishesInstanceChangeIfPollFails() {
        addInstance("users", 2);
        registry.stop();
        time.advance(Duration.ofSeconds(10));

        assertThat(eventMillis).containsExactly(10_000L);
    }

    @Test
    void pollsAfterFirstEventOnlyWhileThereIsAListener() {
        registry.register(RegistrationRequest.of("orders", "127.0.0.1", 1).build());
        time.advance(Duration.ofSeconds(30));
        assertThat(countListRequests()).isLessThanOrEqualTo(1);

        hasListener.set(true);
        time.advance(Duration.ofSeconds(10));
        hasListener.set(false);
        registry.register(RegistrationRequest.of("stock", "127.0.0.1", 1).build());
        time.advance(Duration.ofSeconds(30));

        assertThat(eventMillis).containsExactly(40_000L);
    }

    @Test
    void pollsOnceTheServicesWereRequested() {
        catalog.names();
        registry.register(RegistrationRequest.of("orders", "127.0.0.1", 1).build());
        time.advance(Duration.ofSeconds(10));

        assertThat(eventMillis).containsExactly(10_000L);
    }

    @ParameterizedTest
    @CsvSource({"eureka, true, 1", "eureka, false, 2", "http, true, 2"})
    void listsServicesFromMemoryOnlyWhileEurekaIsPolled(String scheme, boolean polling, int serviceCount) {
        try (Rollcall caller = LongTimeouts.builder(URI.create(scheme + "://127.0.0.1:" + registry.port()))
                .build()) {
            CloudCatalog callerCatalog = new CloudCatalog(caller, true);
            CatalogWatch callerWatch = new CatalogWatch(callerCatalog, event -> {}, () -> false, TIMEOUT, () -> time);
            if (polling) {
                callerWatch.start();
            }
            assertThat(callerCatalog.names()).containsExactly("users");
            registry.register(RegistrationRequest.of("orders", "127.0.0.1", 1).build());

            assertThat(callerCatalog.names()).hasSize(serviceCount);
            time.advance(TIMEOUT);
            assertThat(callerCatalog.names()).hasSize(2);
        }
    }

    @Test
    void keepsWatchingServiceThatWasRequestedInUpperCase() {
        catalog.instances("USERS");
        time.advance(Duration.ofSeconds(10));

        assertThat(catalog.isWatching("USERS")).isTrue();
    }

    private long countListRequests() {
        return registry.requests().stream()
                .filter(entry -> entry.request().operation() == Operation.SERVICES)
                .count();
    }

    /** Registers an instance, and waits for the catalog. Subscribers are notified in the order of subscription. */
    private void addInstance(String service, int port) {
        int initialCount = catalog.instances(service).size();
        AtomicBoolean discovered = new AtomicBoolean();
        rollcall.service(service)
                .onChange(event -> discovered.set(event.after().instances().size() > initialCount));
        registry.register(RegistrationRequest.of(service, "127.0.0.1", port).build());
        await().atMost(TIMEOUT).untilTrue(discovered);
        time.runDue();
    }
}
