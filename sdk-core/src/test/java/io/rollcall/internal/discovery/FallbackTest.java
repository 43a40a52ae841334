package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.instance;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.event.RollcallListener;
import io.rollcall.event.WatchChangedEvent;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.discovery.disk.SnapshotFile;
import io.rollcall.internal.event.Listeners;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.testing.VirtualScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests an unreachable registry and its fallback registry, on virtual time. */
class FallbackTest {
    private final VirtualScheduler time = new VirtualScheduler();
    private final FakeDiscoveryBackend registry = new FakeDiscoveryBackend(time);
    private final FakeDiscoveryBackend fallback = new FakeDiscoveryBackend(time);
    private final List<Boolean> watchStates = new ArrayList<>();
    private final List<List<String>> publishedIds = new ArrayList<>();
    private boolean fallbackHangs;

    @AutoClose
    private final Discovery discovery = new Discovery(
            List.of(
                    new DiscoverySource(
                            registry,
                            time,
                            view -> view,
                            service -> new SnapshotFile(null, service, time, time, time),
                            false,
                            false),
                    new DiscoverySource(
                            fallback,
                            this::runFallbackRequest,
                            view -> view,
                            service -> new SnapshotFile(null, service, time, time, time),
                            true,
                            false)),
            new SdkRuntime(time, Randomness.seeded(1), time, time, time),
            DiscoveryConfig.of(ofSeconds(30), ofSeconds(2), ofSeconds(30)),
            service -> LoadBalancer.builder(service)
                    .randomness(Randomness.seeded(1))
                    .clock(time)
                    .build(),
            new Listeners(List.of(new RollcallListener() {
                @Override
                public void onWatchChanged(WatchChangedEvent event) {
                    watchStates.add(event.connected());
                }
            })),
            Runnable::run);

    private void runFallbackRequest(Runnable request) {
        if (!fallbackHangs) {
            time.execute(request);
        }
    }

    private CachedService watchService() {
        CachedService users = discovery.getOrCreate("users");
        users.subscribe(change -> publishedIds.add(ids(users)));
        time.advance(ofMillis(500));
        return users;
    }

    @Test
    void ignoresFallbackWhileRegistryResponds() {
        registry.setView("x", 7, up("a"));
        fallback.setView("y", 3, up("a"), up("b"));

        CachedService users = watchService();
        time.advance(ofSeconds(30));
        fallback.endWatches();
        time.runDue();

        assertThat(ids(users)).containsExactly("a");
        assertThat(watchStates).containsExactly(true);
    }

    static Stream<List<ServiceInstance>> listsWithoutEligibleInstance() {
        return Stream.of(
                List.of(),
                List.of(instance("a").status(InstanceStatus.DRAINING).build()),
                List.of(instance("a").weight(0).build()));
    }

    @ParameterizedTest
    @MethodSource("listsWithoutEligibleInstance")
    void doesNotWaitForFallbackIfRegistryResponds(List<ServiceInstance> instances) {
        registry.setView("x", 7, instances.toArray(ServiceInstance[]::new));
        fallbackHangs = true;

        assertThat(watchService().hasSnapshot()).isTrue();
    }

    @Test
    void mergesFallbackInstancesWithLastRegistryList() {
        registry.setView("x", 7, up("a"), up("elsewhere"));
        fallback.setView("y", 3, up("a"));
        CachedService users = watchService();

        registry.startOutage();
        time.advance(ofSeconds(10));
        fallback.setAndPush("y", 4, up("a"), up("new"));

        assertThat(ids(users)).containsExactly("a", "elsewhere", "new");
    }

    @Test
    void detectsDeadWatchFromUpdateOnlyFallbackHas() {
        registry.setView("x", 7, up("a"));
        fallback.setView("y", 3, up("a"));
        CachedService users = watchService();

        registry.failure = new IllegalStateException("The line is cut, and its connections are still open.");
        fallback.setAndPush("y", 4, up("a"), up("new"));
        time.advance(ofSeconds(6));

        assertThat(ids(users)).containsExactly("a", "new");
    }

    @Test
    void usesDeregisteredAddressIfFallbackConfirmsItLater() {
        registry.setView(
                "x", 7, up("a"), instance("b").status(InstanceStatus.DRAINING).build());
        fallback.setView("y", 3, up("a"), up("b"));
        CachedService users = watchService();
        registry.setAndPush("x", 8, up("a"));
        time.advance(ofMinutes(1));

        registry.startOutage();
        time.advance(ofSeconds(10));

        assertThat(ids(users)).containsExactly("a", "b");
    }

    @Test
    void doesNotQueryRegistryThatPushesSameUpdate() {
        registry.setView("x", 7, up("a"));
        fallback.setView("y", 3, up("a"));
        watchService();
        int initialFetches = registry.fetches.size();

        fallback.setAndPush("y", 4, up("a"), up("new"));
        registry.setAndPush("x", 8, up("a"), up("new"));
        time.advance(ofSeconds(20));

        assertThat(registry.fetches).hasSize(initialFetches);
    }

    @Test
    void usesFallbackIfRegistryIsUnreachableAtStartup() {
        registry.startOutage();
        fallback.setView("y", 3, up("a"));

        assertThat(ids(watchService())).containsExactly("a");
    }

    @Test
    void serviceStaysUnknownWhileNeitherResponds() {
        registry.startOutage();
        fallback.startOutage();

        CachedService users = watchService();
        time.advance(ofSeconds(5));

        assertThat(users.hasSnapshot()).isFalse();
    }

    @Test
    void returningRegistryWinsWithoutFlapping() {
        registry.setView("x", 7, up("a"));
        fallback.setView("y", 3, up("a"), up("b"), up("left-out"));
        CachedService users = watchService();
        registry.startOutage();
        time.advance(ofMinutes(10));
        publishedIds.clear();

        ServiceInstance updatedInstance =
                instance("a").metadata("operator", "yes").build();
        registry.endOutage();
        registry.setView("x", 8, updatedInstance);
        time.advance(ofSeconds(20));
        registry.setAndPush("x", 9, updatedInstance, up("b"));
        time.advance(ofSeconds(30));
        assertThat(ids(users)).containsExactly("a", "b", "left-out");
        time.advance(ofMinutes(1));

        assertThat(ids(users)).containsExactly("a", "b");
        assertThat(publishedIds)
                .as("no instance vanishes and comes back")
                .allSatisfy(ids -> assertThat(ids).contains("a", "b"));
        assertThat(users.balancer().snapshot().instances().get(0).metadata()).containsKey("operator");
    }
}
