package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.draining;
import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the requests that the cache sends to a registry that is slow or rejects requests. */
class OverloadedRegistryTest {
    private static final RegistryException REJECTION = new RegistryException(RegistryException.Kind.UNAVAILABLE, "503");

    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final FakeDiscoveryBackend registry = fixture.registry;

    @Test
    void backsOffTo15SecondsWhileServiceHasInstances() {
        registry.setView("incarnation-1", 1, up("a"));
        fixture.watchService("users");

        registry.startOutage();
        fixture.advance(Duration.ofMinutes(5));

        assertThat(registry.fetches).hasSizeBetween(20, 40);
    }

    @Test
    void retriesQuicklyIfNoInstanceIsUp() {
        registry.setView("incarnation-1", 1, draining("a"));
        fixture.watchService("users");

        registry.startOutage();
        fixture.advance(Duration.ofMinutes(5));

        assertThat(registry.fetches).hasSizeGreaterThan(60);
    }

    @Test
    void keepsBackoffIfWatchReportsFailuresToo() {
        registry.setView("incarnation-1", 1, up("a"));
        fixture.watchService("users");

        registry.failure = REJECTION;
        for (int second = 0; second < 300; second++) {
            registry.openWatches.get(0).listener.onServiceFailure("users", REJECTION);
            fixture.advance(Duration.ofSeconds(1));
        }

        assertThat(registry.fetches).hasSizeBetween(20, 40);
    }

    @Test
    void checksInBatchAfterFailedFetches() {
        registry.checksInBatches = true;
        watchServices(FakeDiscoveryBackend.MIN_BATCH_CHECK_SIZE);
        fixture.advance(Duration.ofSeconds(1));
        registry.startOutage();
        fixture.advance(Duration.ofSeconds(20));
        registry.endOutage();
        fixture.advance(Duration.ofSeconds(6));

        registry.fetches.clear();
        fixture.advance(Duration.ofMinutes(1));

        assertThat(registry.fetches).isEmpty();
    }

    @Test
    void skipsQueuedFirstFetchIfWatchHasDeliveredList() {
        registry.onFetch = () -> fixture.advance(Duration.ofMillis(100));

        watchServices(200);
        fixture.advance(Duration.ofSeconds(1));

        assertThat(ids(fixture.discovery.getOrCreate("service199"))).containsExactly("a");
        assertThat(registry.fetches).hasSizeLessThan(5);
    }

    @Test
    void skipsQueuedRefreshIfWatchHasDeliveredList() {
        ServiceView view = registry.setView("incarnation-1", 1, up("a"));
        fixture.watchService("users");
        registry.fetches.clear();
        List<Runnable> queuedTasks = queueTasksFor(Duration.ofSeconds(30));

        registry.openWatches.get(0).listener.onChange(view);
        queuedTasks.forEach(Runnable::run);
        assertThat(registry.fetches).isEmpty();

        fixture.advance(Duration.ofSeconds(31));
        assertThat(registry.fetches).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"watch ends", "watch fails", "TTL ends"})
    void runsQueuedRefreshIfItIsDueAgainAfterPush(String event) {
        registry.setView("incarnation-1", 1, up("a"));
        CachedService users = fixture.watchService("users");
        List<Runnable> queuedTasks = queueTasksFor(Duration.ofSeconds(30));
        registry.push(registry.setView("incarnation-1", 2, up("b")));
        registry.setView("incarnation-1", 3, up("c"));

        fixture.io = queuedTasks::add;
        switch (event) {
            case "watch ends" -> registry.endWatches();
            case "watch fails" -> registry.openWatches.get(0).listener.onServiceFailure("users", REJECTION);
            default -> fixture.advance(Duration.ofSeconds(20));
        }
        fixture.advance(Duration.ofSeconds(10));
        registry.fetches.clear();
        List.copyOf(queuedTasks).forEach(Runnable::run);

        assertThat(registry.fetches).hasSize(1);
        assertThat(ids(users)).containsExactly("c");
    }

    @Test
    void fetchesOnceIfWatchFailsWhileRefreshIsQueued() {
        registry.setView("incarnation-1", 1, up("a"));
        fixture.watchService("users");
        List<Runnable> queuedTasks = queueTasksFor(Duration.ofSeconds(30));
        registry.openWatches.get(0).listener.onServiceFailure("users", REJECTION);
        registry.fetches.clear();

        queuedTasks.forEach(Runnable::run);
        fixture.advance(Duration.ofSeconds(5));

        assertThat(registry.fetches).hasSize(1);
    }

    @Test
    void queuesAtMostOneBatchCheck() {
        registry.checksInBatches = true;
        watchServices(FakeDiscoveryBackend.MIN_BATCH_CHECK_SIZE);
        fixture.advance(Duration.ofSeconds(1));

        queueTasksFor(Duration.ofSeconds(25)).forEach(Runnable::run);

        assertThat(registry.batchChecks).isEqualTo(1);
    }

    @Test
    void passesNewestServiceToWatchFirst() {
        for (String service : List.of("c", "a", "e", "b", "d")) {
            fixture.discovery.getOrCreate(service);
            fixture.advance(Duration.ofMillis(1));
        }
        fixture.advance(Duration.ofSeconds(1));

        assertThat(registry.openWatches.get(0).services).containsExactly("d", "b", "e", "a", "c");
    }

    /** Advances the time while no thread is free, and returns the tasks that wait for a thread. */
    private List<Runnable> queueTasksFor(Duration duration) {
        List<Runnable> queuedTasks = new ArrayList<>();
        fixture.io = queuedTasks::add;
        fixture.advance(duration);
        fixture.io = fixture.time;
        assertThat(queuedTasks).isNotEmpty();
        return queuedTasks;
    }

    private void watchServices(int count) {
        IntStream.range(0, count).mapToObj(i -> "service" + i).forEach(service -> {
            registry.setView(
                    service,
                    "incarnation-1",
                    1,
                    ServiceInstance.named(service)
                            .id("a")
                            .host("10.0.0.1")
                            .port(80)
                            .build());
            fixture.discovery.getOrCreate(service);
        });
    }
}
