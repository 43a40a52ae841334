package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.discovery.FakeDiscoveryBackend.FetchRequest;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a watch that stays open but receives unusable events, for a known or an unidentifiable service. */
class UnusablePushesTest {
    private static final RegistryException UNREADABLE = new RegistryException(Kind.UNAVAILABLE, "It is not JSON.");
    private static final RegistryException REJECTION = new RegistryException(Kind.UNAUTHORIZED, "It is hidden.");

    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final FakeDiscoveryBackend registry = fixture.registry;

    @Test
    void fetchesServiceAfterUnusablePush() {
        CachedService users = watchService("users");
        watchService("orders");
        registry.fetches.clear();
        registry.setView("incarnation-1", 2, up("b"));

        reportFailure("users", UNREADABLE);
        fixture.advance(Duration.ofMillis(500));

        assertThat(ids(users)).containsExactly("b");
        assertThat(registry.fetches).extracting(FetchRequest::service).containsExactly("users");
        assertThat(registry.watchRequests).as("the watch goes on").hasSize(2);
        assertThat(fixture.events).contains("failed users").doesNotContain("unwatched");
    }

    @Test
    void fetchesAgainIfUnusablePushArrivesDuringFetch() {
        CachedService users = watchService("users");
        registry.fetches.clear();
        registry.onFetch = () -> {
            registry.onFetch = () -> {};
            registry.setView("incarnation-1", 2, up("b"));
            reportFailure("users", UNREADABLE);
        };

        fixture.advance(Duration.ofSeconds(31));

        assertThat(ids(users)).containsExactly("b");
        Duration first = registry.fetches.get(0).time();
        assertThat(registry.fetches.get(1).time()).isLessThan(first.plusMillis(500));
    }

    @Test
    void rateLimitsFetches() {
        CachedService users = watchService("users");
        registry.fetches.clear();

        for (int i = 0; i < 6_000; i++) {
            reportFailure("users", UNREADABLE);
            fixture.advance(Duration.ofMillis(10));
        }

        assertThat(registry.fetches).as("within a minute").hasSizeBetween(12, 40);
        assertThat(ids(users)).containsExactly("a");
    }

    @Test
    void usablePushMakesFetchUnnecessary() {
        CachedService users = watchService("users");
        for (int i = 0; i < 1_000; i++) {
            reportFailure("users", UNREADABLE);
            fixture.advance(Duration.ofMillis(10));
        }
        reportFailure("users", UNREADABLE);
        registry.setAndPush("incarnation-1", 2, up("b"));
        registry.fetches.clear();
        fixture.advance(Duration.ofSeconds(20));
        assertThat(ids(users)).containsExactly("b");
        assertThat(registry.fetches).isEmpty();

        reportFailure("users", UNREADABLE);
        fixture.advance(Duration.ofMillis(500));

        assertThat(registry.fetches).hasSize(1);
    }

    @Test
    @Tag("extended")
    void staggersFetchesOfAllServicesIfAffectedServiceIsUnknown() {
        IntStream.range(0, 100).forEach(i -> {
            registry.setView("s-" + i, "incarnation-1", 1, up("a"));
            fixture.discovery.getOrCreate("s-" + i);
        });
        fixture.advance(Duration.ofSeconds(2));
        registry.watchRequests.clear();
        registry.fetches.clear();

        reportFailure("", UNREADABLE);
        fixture.advance(Duration.ofMillis(5_500));

        assertThat(registry.fetches.stream().map(FetchRequest::service).distinct())
                .hasSize(100);
        assertThat(registry.fetches.stream()
                        .map(request -> request.time().toSeconds())
                        .distinct())
                .as("seconds in which services are fetched")
                .hasSizeGreaterThanOrEqualTo(4);

        registry.fetches.clear();
        for (int i = 0; i < 3_000; i++) {
            reportFailure("", UNREADABLE);
            fixture.advance(Duration.ofMillis(100));
        }

        assertThat(registry.fetches)
                .as("of 100 services in five minutes, each of which is due every 30 s anyway")
                .hasSizeBetween(1_000, 4_000);
        assertThat(registry.watchRequests).isEmpty();
    }

    @Test
    void keepsInstancesOfServiceThatRegistryRejects() {
        CachedService users = watchService("users");
        registry.fetches.clear();
        registry.failure = REJECTION;

        for (int minutes = 0; minutes < 10; minutes++) {
            reportFailure("users", REJECTION);
            fixture.advance(Duration.ofMinutes(1));
        }

        assertThat(ids(users)).containsExactly("a");
        assertThat(registry.fetches).as("within ten minutes").hasSizeBetween(15, 80);
        assertThat(registry.watchRequests).hasSize(1);
    }

    @Test
    void failuresOfAClosedWatchAreIgnored() {
        watchService("users");
        FakeDiscoveryBackend.OpenWatch oldWatch = registry.openWatches.get(0);
        watchService("orders");
        registry.fetches.clear();

        oldWatch.listener.onServiceFailure("users", UNREADABLE);
        fixture.advance(Duration.ofSeconds(5));

        assertThat(registry.fetches).isEmpty();
        assertThat(fixture.events).doesNotContain("failed users");
    }

    @Test
    void unknownServicesAreIgnored() {
        watchService("users");
        registry.fetches.clear();

        reportFailure("strangers", UNREADABLE);
        fixture.advance(Duration.ofSeconds(5));

        assertThat(registry.fetches).isEmpty();
    }

    private CachedService watchService(String service) {
        registry.setView(service, "incarnation-1", 1, up("a"));
        return fixture.watchService(service);
    }

    private void reportFailure(String service, RegistryException cause) {
        List.copyOf(registry.openWatches).forEach(watch -> watch.listener.onServiceFailure(service, cause));
    }
}
