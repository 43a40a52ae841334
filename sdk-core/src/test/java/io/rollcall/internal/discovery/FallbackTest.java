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
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.testing.VirtualScheduler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests an unreachable registry and its fallback registry, on virtual time. */
class FallbackTest {
    private final VirtualScheduler time = new VirtualScheduler();
    private final WatchedRegistry registry = new WatchedRegistry(time);
    private final WatchedRegistry site = new WatchedRegistry(time);
    private final List<Boolean> watched = new ArrayList<>();
    private final List<List<String>> seen = new ArrayList<>();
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
                            site,
                            time,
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
                    watched.add(event.connected());
                }
            })));

    @AfterEach
    void close() {
        discovery.close();
    }

    private CachedService followed() {
        CachedService users = discovery.follow("users");
        users.subscribe(change -> seen.add(ids(users)));
        time.advance(ofMillis(500));
        return users;
    }

    @Test
    void ignoresFallbackWhileRegistryResponds() {
        registry.holds("x", 7, up("a"));
        site.holds("y", 3, up("a"), up("b"));

        CachedService users = followed();
        time.advance(ofSeconds(30));
        site.endWatches();
        time.runDue();

        assertThat(ids(users)).containsExactly("a");
        assertThat(watched).containsExactly(true);
    }

    @Test
    void mergesFallbackInstancesWithLastRegistryList() {
        registry.holds("x", 7, up("a"), up("elsewhere"));
        site.holds("y", 3, up("a"));
        CachedService users = followed();

        registry.isDown();
        time.advance(ofSeconds(10));
        site.pushes("y", 4, up("a"), up("new"));

        assertThat(ids(users)).containsExactly("a", "elsewhere", "new");
    }

    @Test
    void detectsDeadWatchFromUpdateOnlyFallbackHas() {
        registry.holds("x", 7, up("a"));
        site.holds("y", 3, up("a"));
        CachedService users = followed();

        registry.failure = new IllegalStateException("The line is cut, and its connections are still open.");
        site.pushes("y", 4, up("a"), up("new"));
        time.advance(ofSeconds(6));

        assertThat(ids(users)).containsExactly("a", "new");
    }

    @Test
    void doesNotQueryRegistryThatPushesSameUpdate() {
        registry.holds("x", 7, up("a"));
        site.holds("y", 3, up("a"));
        followed();
        int before = registry.fetches.size();

        site.pushes("y", 4, up("a"), up("new"));
        registry.pushes("x", 8, up("a"), up("new"));
        time.advance(ofSeconds(20));

        assertThat(registry.fetches).hasSize(before);
    }

    @Test
    void usesFallbackIfRegistryIsUnreachableAtStartup() {
        registry.isDown();
        site.holds("y", 3, up("a"));

        assertThat(ids(followed())).containsExactly("a");
    }

    @Test
    void serviceStaysUnknownWhileNeitherResponds() {
        registry.isDown();
        site.isDown();

        CachedService users = followed();
        time.advance(ofSeconds(5));

        assertThat(users.isKnown()).isFalse();
    }

    @Test
    void returningRegistryWinsWithoutFlapping() {
        registry.holds("x", 7, up("a"));
        site.holds("y", 3, up("a"), up("b"), up("left-out"));
        CachedService users = followed();
        registry.isDown();
        time.advance(ofMinutes(10));
        seen.clear();

        ServiceInstance moved = instance("a").metadata("operator", "yes").build();
        registry.isUp();
        registry.holds("x", 8, moved);
        time.advance(ofSeconds(20));
        registry.pushes("x", 9, moved, up("b"));
        time.advance(ofSeconds(30));
        assertThat(ids(users)).containsExactly("a", "b", "left-out");
        time.advance(ofMinutes(1));

        assertThat(ids(users)).containsExactly("a", "b");
        assertThat(seen)
                .as("no instance vanishes and comes back")
                .allSatisfy(ids -> assertThat(ids).contains("a", "b"));
        assertThat(users.balancer().snapshot().instances().get(0).metadata()).containsKey("operator");
    }
}
