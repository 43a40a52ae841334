package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.registry.RegistryException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests services that are requested repeatedly but never registered. */
class UnknownServicesTest {
    private static final int MAX_EMPTY = 2_000;
    private static final int FLOOD_SIZE = 5 * MAX_EMPTY / 2;

    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final FakeDiscoveryBackend registry = fixture.registry;

    @Test
    void coalescesManyLookupsOfOneName() {
        for (int i = 0; i < 6_000; i++) {
            fixture.discovery.getOrCreate("unknown").ready();
            fixture.advance(Duration.ofMillis(10));
        }

        assertThat(registry.fetches).hasSizeLessThan(8);
    }

    @Test
    void backsOffFetchingServiceThatStaysEmpty() {
        registry.pushEnabled = false;
        fixture.watchService("unknown");

        fixture.advance(Duration.ofMinutes(9));

        assertThat(registry.fetches).hasSizeBetween(18, 28);
    }

    @Test
    void discoversFirstInstanceByPushOrPoll() {
        CachedService users = fixture.watchService("users");
        fixture.advance(Duration.ofMinutes(5));
        registry.setAndPush("incarnation-1", 1, up("a"));
        assertThat(ids(users)).containsExactly("a");

        registry.pushEnabled = false;
        registry.endWatches();
        CachedService others = fixture.watchService("others");
        registry.setView("others", "incarnation-1", 1, up("b"));
        fixture.advance(Duration.ofSeconds(6));
        assertThat(others.balancer().snapshot().instances()).hasSize(1);
    }

    @Test
    @Tag("extended")
    void boundsMemoryForManyDistinctNames() {
        registry.setView("incarnation-1", 1, up("a"));
        CachedService users = fixture.watchService("users");
        CachedService pinnedService = fixture.watchService("wanted");
        pinnedService.pin();

        lookUpUnknownServices(FLOOD_SIZE);

        assertThat(fixture.evictedServices).hasSizeBetween(FLOOD_SIZE - MAX_EMPTY - 256, FLOOD_SIZE - MAX_EMPTY);
        assertThat(fixture.evictedServices).doesNotContain("users", "wanted").contains("unknown-0");
        assertThat(ids(users)).containsExactly("a");
        assertThat(fixture.discovery.getOrCreate("users")).isSameAs(users);
        assertThat(fixture.discovery.getOrCreate("wanted")).isSameAs(pinnedService);
    }

    @Test
    @Tag("extended")
    void boundsRequestsForManyDistinctNames() {
        lookUpUnknownServices(FLOOD_SIZE);
        assertThat(registry.fetches).hasSizeLessThanOrEqualTo(FLOOD_SIZE + MAX_EMPTY);
        registry.fetches.clear();

        fixture.advance(Duration.ofMinutes(1));
        assertThat(registry.fetches.size()).isLessThan(MAX_EMPTY * 5);
        // Each sweep checks 2,000 services, so leap through the ten minutes with one sweep every 2 s instead of eight.
        IntStream.range(0, 300).forEach(i -> fixture.time.leap(Duration.ofSeconds(2)));
        registry.fetches.clear();
        fixture.advance(Duration.ofMinutes(5));

        assertThat(registry.fetches).isEmpty();
    }

    @Test
    @Tag("extended")
    void manyDistinctNamesOpenFewWatches() {
        IntStream.range(0, 3_000).forEach(i -> {
            fixture.discovery.getOrCreate("unknown-" + i);
            fixture.advance(Duration.ofMillis(10));
        });

        assertThat(registry.watchRequests).hasSizeLessThan(40);
    }

    /** Otherwise, one request for a denied name would page with RollcallLookupFailing until the process restarts. */
    @Test
    void evictsServiceWhoseLookupFailsOnlyIfNobodyUsesIt() {
        registry.startOutage();
        fixture.discovery.getOrCreate("stray").ready();
        fixture.discovery.pin("prefetched");

        for (int minute = 0; minute < 12; minute++) {
            fixture.discovery.getOrCreate("called").ready();
            fixture.advance(Duration.ofMinutes(1));
        }

        assertThat(fixture.evictedServices).containsExactly("stray");
    }

    @Test
    void waitingForEvictedServiceFails() {
        registry.startOutage();
        CachedService first = fixture.discovery.getOrCreate("first");
        fixture.advance(Duration.ofMillis(1));

        IntStream.range(0, 2 * MAX_EMPTY).forEach(i -> fixture.discovery.getOrCreate("unknown-" + i));

        assertThatThrownBy(() -> first.awaitSnapshot(new CompletableFuture<>()))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("Too many other services");
    }

    private void lookUpUnknownServices(int names) {
        IntStream.range(0, names).forEach(i -> {
            fixture.discovery.getOrCreate("unknown-" + i);
            if (i % 100 == 0) {
                fixture.advance(Duration.ofMillis(10));
            }
        });
        fixture.advance(Duration.ofSeconds(2));
    }
}
