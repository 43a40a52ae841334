package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.discovery.FakeDiscoveryBackend.FetchRequest;
import io.rollcall.internal.discovery.FakeDiscoveryBackend.OpenWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchFeedTest {
    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final FakeDiscoveryBackend registry = fixture.registry;

    @Test
    void servicesRequestedTogetherShareOneWatch() {
        fixture.discovery.getOrCreate("orders");
        fixture.discovery.getOrCreate("users");
        fixture.advance(Duration.ofSeconds(1));

        assertThat(registry.watchRequests).hasSize(1);
        assertThat(registry.openWatches)
                .singleElement()
                .satisfies(watch -> assertThat(watch.services).containsExactlyInAnyOrder("orders", "users"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void warnsAboutEndedWatchUnlessProcessExits(boolean isExiting) {
        fixture.watchService("users");
        List<Runnable> logLines = new ArrayList<>();
        fixture.log = logLines::add;
        if (isExiting) {
            fixture.discovery.prepareForExit();
        }

        registry.endWatches();

        assertThat(logLines).hasSize(isExiting ? 0 : 1);
    }

    @Test
    void skipsFetchIfWatchConfirmsService() {
        registry.confirmsServices = true;
        registry.setView("incarnation-1", 1, up("a"));
        CachedService users = fixture.watchService("users");
        registry.fetches.clear();

        fixture.advance(Duration.ofMinutes(5));
        assertThat(registry.fetches).isEmpty();
        assertThat(users.balancer().snapshot().age()).isLessThan(Duration.ofSeconds(6));

        registry.startOutage();
        fixture.advance(Duration.ofMinutes(1));
        assertThat(registry.fetches).isNotEmpty();
    }

    @Test
    void addingServiceKeepsOtherServicesWatched() {
        fixture.watchService("users");
        OpenWatch oldWatch = registry.openWatches.get(0);
        fixture.discovery.getOrCreate("orders");
        registry.onFetch = () -> assertThat(oldWatch.closed).isFalse();

        fixture.advance(Duration.ofSeconds(1));

        assertThat(oldWatch.closed).isTrue();
        assertThat(registry.openWatches)
                .singleElement()
                .satisfies(watch -> assertThat(watch.services).contains("orders", "users"));
    }

    @Test
    void lateLookupsDoNotReadAllServicesEachTime() {
        Set<OpenWatch> openedWatches = new HashSet<>();
        for (int i = 0; i < 30; i++) {
            fixture.watchService("service-" + i);
            openedWatches.addAll(registry.openWatches);
        }
        fixture.advance(Duration.ofSeconds(11));

        assertThat(openedWatches.stream()
                        .mapToInt(watch -> watch.services.size())
                        .sum())
                .isLessThanOrEqualTo(3 * 30);
        assertThat(registry.openWatches.get(0).services).hasSize(30);
    }

    @Test
    void pollsNewServiceUntilLargeWatchIsReplaced() {
        List.of("a", "b", "c", "d", "e").forEach(fixture.discovery::getOrCreate);
        fixture.advance(Duration.ofSeconds(1));
        CachedService users = fixture.watchService("users");

        registry.setView("incarnation-1", 1, up("a"));
        fixture.advance(Duration.ofSeconds(5));

        assertThat(ids(users)).containsExactly("a");
        assertThat(registry.watchRequests).hasSize(1);
    }

    @Test
    void replacesLargeWatchForLookupWhoseFetchIsStuck() {
        List.of("a", "b", "c", "d", "e").forEach(fixture.discovery::getOrCreate);
        fixture.advance(Duration.ofSeconds(1));
        registry.setView("incarnation-1", 1, up("a"));

        fixture.io = droppedTask -> {};
        CachedService users = fixture.discovery.getOrCreate("users");
        fixture.io = fixture.time;
        fixture.advance(Duration.ofSeconds(2));

        assertThat(ids(users)).containsExactly("a");
    }

    @Test
    void replacesLargeWatchWithoutDelayIfManyLookupsWait() {
        IntStream.range(0, 20).forEach(i -> fixture.discovery.getOrCreate("early" + i));
        fixture.advance(Duration.ofSeconds(1));

        fixture.io = droppedTask -> {};
        IntStream.range(0, 11).forEach(i -> fixture.discovery.getOrCreate("late" + i));
        fixture.io = fixture.time;
        fixture.advance(Duration.ofMillis(200));

        assertThat(registry.watchRequests).hasSize(2);
    }

    @Test
    void replacesLargeWatchWithoutDelayWhenRegistryMoves() {
        List.of("a", "b", "c", "d", "e").forEach(fixture.discovery::getOrCreate);
        fixture.advance(Duration.ofSeconds(1));

        registry.openWatches.get(0).listener.onAddressChange();
        fixture.advance(Duration.ofSeconds(1));

        assertThat(registry.watchRequests).hasSize(2);
    }

    @Test
    void opensOverlappingWatchWhenRegistryMoves() {
        fixture.watchService("users");
        OpenWatch oldWatch = registry.openWatches.get(0);
        registry.onWatch = () -> assertThat(oldWatch.closed).isFalse();

        oldWatch.listener.onAddressChange();
        fixture.advance(Duration.ofSeconds(1));

        assertThat(oldWatch.closed).isTrue();
        assertThat(registry.openWatches).singleElement().isNotSameAs(oldWatch);
        fixture.advance(Duration.ofMinutes(1));
        assertThat(registry.watchRequests).hasSize(2);
    }

    @Test
    void keepsOldWatchUntilNewWatchConnects() {
        registry.setView("incarnation-1", 1, up("a"));
        CachedService users = fixture.watchService("users");
        registry.failure = new IllegalStateException("no further watch");
        fixture.discovery.getOrCreate("orders");
        fixture.advance(Duration.ofSeconds(30));

        registry.setAndPush("incarnation-1", 2, up("b"));

        assertThat(ids(users)).containsExactly("b");
        assertThat(registry.openWatches)
                .singleElement()
                .satisfies(watch -> assertThat(watch.services).containsExactly("users"));
    }

    @Test
    void eventsOfAClosedWatchAreIgnored() {
        registry.setView("incarnation-1", 1, up("a"));
        CachedService users = fixture.watchService("users");
        OpenWatch oldWatch = registry.openWatches.get(0);
        fixture.watchService("orders");

        oldWatch.listener.onChange(registry.setView("incarnation-1", 9, up("z")));

        assertThat(ids(users)).containsExactly("a");
    }

    @Test
    void reopensCompletedWatch() {
        registry.setView("incarnation-1", 1, up("a"));
        CachedService users = fixture.watchService("users");
        fixture.advance(Duration.ofSeconds(20));
        registry.endWatches();

        fixture.advance(Duration.ofSeconds(1));
        registry.setAndPush("incarnation-1", 2, up("b"));

        assertThat(ids(users)).containsExactly("b");
    }

    @Test
    void retriesWatchAfterBackendError() {
        registry.setView("incarnation-1", 1, up("a"));
        registry.onWatch = () -> {
            throw new NoSuchMethodError("of another version");
        };
        fixture.watchService("users");

        registry.onWatch = () -> {};
        fixture.advance(Duration.ofSeconds(2));

        assertThat(registry.openWatches).hasSize(1);
    }

    /** Fault: A watch returns immediately, and the client repeats it in a busy loop (consul#1244). */
    @Test
    void rateLimitsWatchThatReturnsImmediately() {
        registry.pushEnabled = false;
        fixture.watchService("users");
        registry.watchRequests.clear();

        fixture.advance(Duration.ofMinutes(10));

        assertThat(registry.watchRequests).hasSizeBetween(120, 400);
    }

    @Test
    void rateLimitsWatchThatConnectsOnlyBriefly() {
        fixture.watchService("users");
        registry.watchRequests.clear();

        for (int tenths = 0; tenths < 6_000; tenths++) {
            registry.endWatches();
            fixture.advance(Duration.ofMillis(100));
        }

        assertThat(registry.watchRequests).hasSizeBetween(120, 400);
    }

    /**
     * Fault: A watch connection becomes half-open, or the registry watches only some of the requested services. For
     * example, etcd's HTTP gateway stops reading requests from a stream after its first response.
     */
    @Test
    void replacesWatchWithoutKeepAlive() {
        fixture.watchService("users");
        OpenWatch stalledWatch = registry.openWatches.get(0);
        registry.unresponsive = true;

        fixture.advance(Duration.ofSeconds(36));

        assertThat(stalledWatch.closed).isTrue();
        assertThat(registry.openWatches).hasSize(1);
    }

    @Test
    void fetchesAfterAnOutageAreSpread() {
        IntStream.range(0, 200).forEach(i -> {
            registry.setView("s-" + i, "incarnation-1", 1, up("a"));
            fixture.discovery.getOrCreate("s-" + i);
        });
        fixture.advance(Duration.ofSeconds(2));
        registry.fetches.clear();
        registry.pushEnabled = false;

        registry.endWatches();
        fixture.advance(Duration.ofSeconds(5));

        List<Duration> requestTimes =
                registry.fetches.stream().map(FetchRequest::time).toList();
        IntStream.range(0, 4)
                .forEach(second -> assertThat(requestTimes)
                        .filteredOn(time -> time.minusSeconds(2).toSeconds() == second)
                        .hasSizeBetween(15, 90));
    }

    @Test
    void refreshesAreSpread() {
        IntStream.range(0, 200).forEach(i -> {
            registry.setView("s-" + i, "incarnation-1", 1, up("a"));
            fixture.discovery.getOrCreate("s-" + i);
        });
        fixture.advance(Duration.ofSeconds(2));
        registry.fetches.clear();

        fixture.advance(Duration.ofSeconds(30));

        assertThat(registry.fetches.stream()
                        .map(request -> request.time().toSeconds())
                        .distinct())
                .as("seconds in which services are fetched, of the last fifth of 30 s")
                .hasSizeGreaterThanOrEqualTo(5);
    }

    /** Fault: After an outage, all clients reconnect at the same time (nacos#8317). */
    @Test
    void staggersClientReconnectsAfterOutage() {
        Set<Duration> requestTimes = new HashSet<>();
        for (int seed = 1; seed <= 20; seed++) {
            try (DiscoveryFixture client = new DiscoveryFixture(seed, DiscoveryFixture.RETENTION)) {
                client.watchService("users");
                client.advance(Duration.ofSeconds(20));
                client.registry.watchRequests.clear();
                client.registry.endWatches();
                client.advance(Duration.ofSeconds(1));
                requestTimes.add(client.registry.watchRequests.get(0));
            }
        }
        assertThat(requestTimes).hasSizeGreaterThan(18);
    }
}
