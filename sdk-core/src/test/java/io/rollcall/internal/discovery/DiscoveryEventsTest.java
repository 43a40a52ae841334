package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The events of discovery that a listener of the SDK receives. */
class DiscoveryEventsTest {
    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final FakeDiscoveryBackend registry = fixture.registry;

    @Test
    void changesArePublishedOnceAndConfirmationsAsRefreshes() {
        registry.setView("incarnation-1", 1, up("a"));
        fixture.watchService("users");
        fixture.events.clear();

        registry.setAndPush("incarnation-1", 2, up("b"));
        registry.setAndPush("incarnation-1", 3, up("b"));
        fixture.time.runDue();

        assertThat(fixture.events)
                .containsExactly(
                        "changed users@2 (PUSH, 1 instances)",
                        "refreshed users@2 (PUSH, 1 instances)",
                        "refreshed users@3 (PUSH, 1 instances)");
    }

    @Test
    void watchTransitionsArePublishedOnce() {
        fixture.watchService("users");
        fixture.watchService("orders");
        assertThat(watchEvents()).containsExactly("watched");

        registry.startOutage();
        fixture.advance(Duration.ofMinutes(1));
        assertThat(watchEvents()).containsExactly("watched", "unwatched");

        registry.endOutage();
        fixture.advance(Duration.ofSeconds(10));
        fixture.close();
        fixture.time.runDue();
        assertThat(watchEvents()).containsExactly("watched", "unwatched", "watched", "unwatched");
    }

    private List<String> watchEvents() {
        return fixture.events.stream()
                .filter(event -> event.endsWith("watched"))
                .toList();
    }
}
