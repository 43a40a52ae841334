package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.SharedThreads;
import io.rollcall.registry.support.ReadTimeout;
import io.rollcall.testing.process.StandardError;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that each episode of a registry's trouble is logged once. The TTL is 30 s. */
@Isolated("reads standard error")
class RegistryWarningsTest {
    @AutoClose
    private final StandardError log = StandardError.capture();

    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final FakeDiscoveryBackend registry = fixture.registry;

    @BeforeEach
    void watchUsers() {
        registry.setView("incarnation-1", 5, up("a"));
        fixture.watchService("users");
    }

    @Test
    void warnsOncePerEpisodeIfListsAreUnconfirmedForTwoTtls() {
        fixture.watchService("orders");
        registry.failure = new RegistryException(RegistryException.Kind.TIMEOUT, "etcd is down.");
        fixture.advance(Duration.ofSeconds(55));
        assertThat(linesWith("has not confirmed")).isEmpty();

        fixture.advance(Duration.ofMinutes(3));
        assertThat(linesWith("has not confirmed")).singleElement().asString().endsWith("etcd is down.");

        registry.endOutage();
        fixture.advance(Duration.ofSeconds(30));
        assertThat(linesWith("confirms the lists again")).hasSize(1);

        registry.startOutage();
        fixture.advance(Duration.ofMinutes(2));
        assertThat(linesWith("has not confirmed")).hasSize(2);
    }

    @Test
    void warnsIfRegistryOnlySendsOlderLists() {
        registry.setView("incarnation-1", 4, up("b"));
        fixture.advance(Duration.ofMinutes(2));

        assertThat(linesWith("has not confirmed")).singleElement().asString().contains("older");
    }

    @Test
    void doesNotWarnAfterProcessPause() {
        fixture.time.leap(Duration.ofHours(1));
        fixture.advance(Duration.ofMinutes(2));

        assertThat(linesWith("has not confirmed")).isEmpty();
    }

    @Test
    void doesNotWarnAboutPausedWatch() {
        fixture.advance(Duration.ofMinutes(1));
        registry.openWatches.get(0).listener.onPause("users");
        registry.failure = new RegistryException(RegistryException.Kind.TIMEOUT, "timeout");
        fixture.advance(Duration.ofMinutes(5));

        assertThat(linesWith("has not confirmed")).isEmpty();
    }

    @Test
    void warnsOnceIfWatchIsRejectedForManyServices() {
        fixture.watchService("orders");
        RegistryException rejection = new RegistryException(RegistryException.Kind.UNAVAILABLE, "Rate limit.");

        List.of("users", "orders")
                .forEach(name -> registry.openWatches.get(0).listener.onServiceFailure(name, rejection));
        fixture.time.runDue();

        assertThat(linesWith("Rate limit.")).hasSize(1);
    }

    @Test
    void warnsOncePerEpisodeOfSlowResponses() {
        ReadTimeout timeout = new ReadTimeout(
                "node",
                BackendContext.builder(fixture.time, Duration.ofSeconds(8))
                        .threads(new SharedThreads(fixture.time, fixture.time))
                        .build());

        for (int latencyMillis : List.of(3_100, 10, 3_200, 10, 10, 3_300)) {
            timeout.recordResponse(Duration.ofMillis(latencyMillis));
            fixture.advance(Duration.ofSeconds(30));
        }

        assertThat(linesWith("node: the registry is slow"))
                .satisfiesExactly(
                        line -> assertThat(line).contains("3.1s"),
                        line -> assertThat(line).contains("3.3s"));
    }

    private List<String> linesWith(String text) {
        return log.text().lines().filter(line -> line.contains(text)).toList();
    }
}
