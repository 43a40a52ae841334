package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.FullHeapError;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The heap is full for a while, just when the cache has to fetch a service and to reopen its watch. */
class FullHeapTest {
    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final FakeDiscoveryBackend registry = fixture.registry;
    private CachedService users;

    @BeforeEach
    void loseWatch() {
        registry.setView("incarnation-1", 1, up("a"));
        users = fixture.watchService("users");
        registry.unresponsive = true;
        registry.endWatches();
    }

    static IntStream steps() {
        return IntStream.range(0, 60);
    }

    @ParameterizedTest
    @MethodSource("steps")
    void recoversFromErrorsThatStartAtAnyStep(int step) {
        AtomicInteger clockReads = new AtomicInteger();
        fixture.onClockRead = () -> {
            if (clockReads.getAndIncrement() >= step) {
                throw new FullHeapError();
            }
        };
        while (clockReads.get() <= step) {
            fixture.advance(Duration.ofSeconds(1));
        }
        fixture.onClockRead = () -> {};

        assertFetchesAndWatches();
    }

    @Test
    void recoversFromErrorsOfExecutor() {
        fixture.io = task -> {
            throw new FullHeapError();
        };
        fixture.advance(Duration.ofSeconds(40));
        fixture.io = fixture.time;

        assertFetchesAndWatches();
    }

    private void assertFetchesAndWatches() {
        registry.unresponsive = false;
        fixture.advance(Duration.ofSeconds(20));
        registry.setView("incarnation-1", 2, up("a"), up("b"));
        fixture.advance(Duration.ofSeconds(40));

        assertThat(ids(users)).containsExactly("a", "b");
        assertThat(registry.openWatches).hasSize(1);
    }
}
