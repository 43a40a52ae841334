package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.discovery.WatchedRegistry.FetchRequest;
import io.rollcall.internal.discovery.WatchedRegistry.OpenWatch;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WatchFeedTest {
    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final WatchedRegistry registry = fixture.registry;

    @Test
    void servicesRequestedTogetherShareOneWatch() {
        fixture.discovery.follow("orders");
        fixture.discovery.follow("users");
        fixture.advance(Duration.ofSeconds(1));

        assertThat(registry.watchRequests).hasSize(1);
        assertThat(registry.open)
                .singleElement()
                .satisfies(watch -> assertThat(watch.services).containsExactlyInAnyOrder("orders", "users"));
    }

    @Test
    void aServiceThatItsWatchConfirmsIsNotFetchedAsWell() {
        registry.confirms = true;
        registry.holds("incarnation-1", 1, up("a"));
        CachedService users = fixture.followed("users");
        registry.fetches.clear();

        fixture.advance(Duration.ofMinutes(5));
        assertThat(registry.fetches).isEmpty();
        assertThat(users.balancer().snapshot().age()).isLessThan(Duration.ofSeconds(6));

        registry.isDown();
        fixture.advance(Duration.ofMinutes(1));
        assertThat(registry.fetches).isNotEmpty();
    }

    @Test
    void addingServiceKeepsOtherServicesWatched() {
        fixture.followed("users");
        OpenWatch before = registry.open.get(0);
        fixture.discovery.follow("orders");
        registry.onFetch = () -> assertThat(before.closed).isFalse();

        fixture.advance(Duration.ofSeconds(1));

        assertThat(before.closed).isTrue();
        assertThat(registry.open)
                .singleElement()
                .satisfies(watch -> assertThat(watch.services).contains("orders", "users"));
    }

    @Test
    void lateLookupsDoNotReadAllServicesEachTime() {
        Set<OpenWatch> opened = new HashSet<>();
        for (int i = 0; i < 30; i++) {
            fixture.followed("service-" + i);
            opened.addAll(registry.open);
        }
        fixture.advance(Duration.ofSeconds(11));

        assertThat(opened.stream().mapToInt(watch -> watch.services.size()).sum())
                .isLessThanOrEqualTo(3 * 30);
        assertThat(registry.open.get(0).services).hasSize(30);
    }

    @Test
    void pollsNewServiceUntilLargeWatchIsReplaced() {
        List.of("a", "b", "c", "d", "e").forEach(fixture.discovery::follow);
        fixture.advance(Duration.ofSeconds(1));
        CachedService users = fixture.followed("users");

        registry.holds("incarnation-1", 1, up("a"));
        fixture.advance(Duration.ofSeconds(5));

        assertThat(ids(users)).containsExactly("a");
        assertThat(registry.watchRequests).hasSize(1);
    }

    @Test
    void replacesLargeWatchForLookupWhoseFetchIsStuck() {
        List.of("a", "b", "c", "d", "e").forEach(fixture.discovery::follow);
        fixture.advance(Duration.ofSeconds(1));
        registry.holds("incarnation-1", 1, up("a"));

        fixture.io = neverRuns -> {};
        CachedService users = fixture.discovery.follow("users");
        fixture.io = fixture.time;
        fixture.advance(Duration.ofSeconds(2));

        assertThat(ids(users)).containsExactly("a");
    }

    @Test
    void replacesLargeWatchWithoutDelayIfManyLookupsWait() {
        IntStream.range(0, 20).forEach(i -> fixture.discovery.follow("early" + i));
        fixture.advance(Duration.ofSeconds(1));

        fixture.io = neverRuns -> {};
        IntStream.range(0, 11).forEach(i -> fixture.discovery.follow("late" + i));
        fixture.io = fixture.time;
        fixture.advance(Duration.ofMillis(200));

        assertThat(registry.watchRequests).hasSize(2);
    }

    @Test
    void replacesLargeWatchWithoutDelayWhenRegistryMoves() {
        List.of("a", "b", "c", "d", "e").forEach(fixture.discovery::follow);
        fixture.advance(Duration.ofSeconds(1));

        registry.open.get(0).listener.onAddressChange();
        fixture.advance(Duration.ofSeconds(1));

        assertThat(registry.watchRequests).hasSize(2);
    }

    @Test
    void opensOverlappingWatchWhenRegistryMoves() {
        fixture.followed("users");
        OpenWatch before = registry.open.get(0);
        registry.onWatch = () -> assertThat(before.closed).isFalse();

        before.listener.onAddressChange();
        fixture.advance(Duration.ofSeconds(1));

        assertThat(before.closed).isTrue();
        assertThat(registry.open).singleElement().isNotSameAs(before);
        fixture.advance(Duration.ofMinutes(1));
        assertThat(registry.watchRequests).hasSize(2);
    }

    @Test
    void theOldWatchStaysUntilTheNewOneIsConnected() {
        registry.holds("incarnation-1", 1, up("a"));
        CachedService users = fixture.followed("users");
        registry.failure = new IllegalStateException("no further watch");
        fixture.discovery.follow("orders");
        fixture.advance(Duration.ofSeconds(30));

        registry.pushes("incarnation-1", 2, up("b"));

        assertThat(ids(users)).containsExactly("b");
        assertThat(registry.open)
                .singleElement()
                .satisfies(watch -> assertThat(watch.services).containsExactly("users"));
    }

    @Test
    void eventsOfAClosedWatchAreIgnored() {
        registry.holds("incarnation-1", 1, up("a"));
        CachedService users = fixture.followed("users");
        OpenWatch before = registry.open.get(0);
        fixture.followed("orders");

        before.listener.onChange(registry.holds("incarnation-1", 9, up("z")));

        assertThat(ids(users)).containsExactly("a");
    }

    @Test
    @Tag("F09")
    void reopensCompletedWatch() {
        registry.holds("incarnation-1", 1, up("a"));
        CachedService users = fixture.followed("users");
        fixture.advance(Duration.ofSeconds(20));
        registry.endWatches();

        fixture.advance(Duration.ofSeconds(1));
        registry.pushes("incarnation-1", 2, up("b"));

        assertThat(ids(users)).containsExactly("b");
    }

    @Test
    @Tag("F11")
    void retriesWatchAfterBackendError() {
        registry.holds("incarnation-1", 1, up("a"));
        registry.onWatch = () -> {
            throw new NoSuchMethodError("of another version");
        };
        fixture.followed("users");

        registry.onWatch = () -> {};
        fixture.advance(Duration.ofSeconds(2));

        assertThat(registry.open).hasSize(1);
    }

    @Test
    @Tag("F20")
    void rateLimitsWatchThatReturnsImmediately() {
        registry.pushes = false;
        fixture.followed("users");
        registry.watchRequests.clear();

        fixture.advance(Duration.ofMinutes(10));

        assertThat(registry.watchRequests).hasSizeBetween(120, 400);
    }

    @Test
    @Tag("F20")
    void rateLimitsWatchThatConnectsOnlyBriefly() {
        fixture.followed("users");
        registry.watchRequests.clear();

        for (int tenths = 0; tenths < 6_000; tenths++) {
            registry.endWatches();
            fixture.advance(Duration.ofMillis(100));
        }

        assertThat(registry.watchRequests).hasSizeBetween(120, 400);
    }

    @Test
    @Tag("F80")
    void replacesWatchWithoutKeepAlive() {
        fixture.followed("users");
        OpenWatch silent = registry.open.get(0);
        registry.silent = true;

        fixture.advance(Duration.ofSeconds(36));

        assertThat(silent.closed).isTrue();
        assertThat(registry.open).hasSize(1);
    }

    @Test
    @Tag("F19")
    void fetchesAfterAnOutageAreSpread() {
        IntStream.range(0, 200).forEach(i -> {
            registry.holds("s-" + i, "incarnation-1", 1, up("a"));
            fixture.discovery.follow("s-" + i);
        });
        fixture.advance(Duration.ofSeconds(2));
        registry.fetches.clear();
        registry.pushes = false;

        registry.endWatches();
        fixture.advance(Duration.ofSeconds(5));

        List<Duration> moments = registry.fetches.stream().map(FetchRequest::at).toList();
        IntStream.range(0, 4)
                .forEach(second -> assertThat(moments)
                        .filteredOn(at -> at.minusSeconds(2).toSeconds() == second)
                        .hasSizeBetween(15, 90));
    }

    @Test
    @Tag("F19")
    void refreshesAreSpread() {
        IntStream.range(0, 200).forEach(i -> {
            registry.holds("s-" + i, "incarnation-1", 1, up("a"));
            fixture.discovery.follow("s-" + i);
        });
        fixture.advance(Duration.ofSeconds(2));
        registry.fetches.clear();

        fixture.advance(Duration.ofSeconds(30));

        assertThat(registry.fetches.stream()
                        .map(requestsBefore -> requestsBefore.at().toSeconds())
                        .distinct())
                .as("seconds in which services are fetched, of the last fifth of 30 s")
                .hasSizeGreaterThanOrEqualTo(5);
    }

    @Test
    @Tag("F19")
    void staggersClientReconnectsAfterOutage() {
        Set<Duration> moments = new HashSet<>();
        for (int seed = 1; seed <= 20; seed++) {
            try (DiscoveryFixture client = new DiscoveryFixture(seed, DiscoveryFixture.PROTECTION)) {
                client.followed("users");
                client.advance(Duration.ofSeconds(20));
                client.registry.watchRequests.clear();
                client.registry.endWatches();
                client.advance(Duration.ofSeconds(1));
                moments.add(client.registry.watchRequests.get(0));
            }
        }
        assertThat(moments).hasSizeGreaterThan(18);
    }
}
