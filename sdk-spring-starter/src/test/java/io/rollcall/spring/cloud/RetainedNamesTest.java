package io.rollcall.spring.cloud;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RetainedNamesTest {
    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().refreshCallers(false).start();

    @AutoClose
    private final Rollcall rollcall = LongTimeouts.builder(registry.uri())
            .retainLostInstances(Duration.ofHours(1))
            .build();

    private final VirtualScheduler time = new VirtualScheduler();
    private final RetainedNames names = new RetainedNames(rollcall, time);
    private final DiscoveredService orders = rollcall.service("orders");

    @BeforeEach
    void listServices() {
        registry.add("orders", "http://127.0.0.1:7001", instance -> instance.id("o-1"));
        orders.awaitInstances(1, AWAIT_TIMEOUT);
        names.addTo(List.of("billing", "orders"));
    }

    @Test
    void keepsNameWhileInstancesAreRetained() {
        registry.restartEmpty();
        await().until(() -> !orders.retained().isEmpty());
        names.addTo(List.of("users"));

        time.advance(RetainedNames.MAX_LOOKUP_LAG.multipliedBy(2));

        assertThat(names.addTo(List.of("users"))).containsExactly("orders", "users");
    }

    @Test
    void dropsNameImmediatelyAfterDeregistration() {
        registry.deregister("orders", "o-1");
        await().until(() -> orders.instances().isEmpty());

        assertThat(names.addTo(List.of())).isEmpty();
    }

    @Test
    void keepsNameOnlyBrieflyIfInstancesAreNotRetained() {
        assertThat(names.addTo(List.of())).containsExactly("orders");
        time.advance(RetainedNames.MAX_LOOKUP_LAG);
        assertThat(names.addTo(List.of())).isEmpty();

        names.addTo(List.of("orders"));
        assertThat(names.addTo(List.of())).as("a second loss").containsExactly("orders");
    }

    @Test
    void startsNoLookup() {
        assertThat(names.addTo(List.of("orders"))).containsExactly("orders");

        assertThat(rollcall.watchedServices()).containsExactly("orders");
    }
}
