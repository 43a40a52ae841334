package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.registry.WatchListener;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class PausedWatchTest {
    @AutoClose
    private final DiscoveryFixture fixture = new DiscoveryFixture();

    private final FakeDiscoveryBackend registry = fixture.registry;
    private final CachedService users;
    private final WatchListener watch;

    PausedWatchTest() {
        registry.setView("a", 1, up("old"));
        users = fixture.watchService("users");
        watch = registry.openWatches.get(0).listener;
        fixture.advance(Duration.ofSeconds(35));
    }

    @Test
    void serviceIsInUseFor30SecondsAfterUse() {
        users.markUsed();

        fixture.advance(Duration.ofSeconds(29));
        assertThat(watch.isInUse("users")).isTrue();
        fixture.advance(Duration.ofSeconds(2));
        assertThat(watch.isInUse("users")).isFalse();
    }

    @Test
    void serviceWithSubscriberIsNeverPaused() {
        users.subscribe(event -> {});

        watch.onPause("users");

        assertThat(watch.isInUse("users")).isTrue();
        assertThat(users.isReady()).isTrue();
    }

    @Test
    void nextUseWaitsForRefresh() {
        watch.onPause("users");
        fixture.advance(Duration.ofMinutes(1));
        registry.setView("a", 2, up("new"));
        assertThat(users.isReady()).as("after periodic fetches").isFalse();
        fixture.io = Runnable::run;

        CompletableFuture<ServiceSnapshot> ready = users.ready().toCompletableFuture();
        fixture.advance(Duration.ofMillis(1));

        assertThat(ready).isDone();
        assertThat(ready.join().instances()).map(ServiceInstance::id).containsExactly("new");
        assertThat(users.isReady()).isTrue();
    }

    @Test
    void usesCachedInstancesIfRefreshHangs() {
        watch.onPause("users");
        fixture.io = task -> {};

        users.awaitSnapshot(new CompletableFuture<>());

        assertThat(ids(users)).containsExactly("old");
        assertThat(users.isReady()).isTrue();
    }

    @Test
    void doesNotWaitWhileRegistryIsDown() {
        watch.onPause("users");

        registry.startOutage();

        assertThat(users.isReady()).isTrue();
    }

    @Test
    void doesNotWaitAfterWatchHasResumed() {
        watch.onPause("users");

        registry.setAndPush("a", 2, up("new"));

        assertThat(users.isReady()).isTrue();
    }

    @Test
    void doesNotRetainInstancesThatLeftWhileWatchWasPaused() {
        registry.setAndPush("a", 2, up("one"), up("two"));
        watch.onPause("users");

        registry.setView("a", 3);
        fixture.io = Runnable::run;
        users.awaitSnapshot(new CompletableFuture<>());

        assertThat(users.balancer().snapshot().revision()).isEqualTo(3);
        assertThat(ids(users)).isEmpty();
    }

    @Test
    void doesNotRetainInstancesThatResumedWatchNoLongerLists() {
        registry.setAndPush("a", 2, up("one"), up("two"));
        watch.onPause("users");

        registry.setAndPush("a", 3);

        assertThat(ids(users)).isEmpty();
    }

    @Test
    void retainsLostInstancesAgainAfterWatchHasResumed() {
        watch.onPause("users");
        registry.setAndPush("a", 2, up("one"), up("two"));

        registry.setAndPush("a", 3);

        assertThat(ids(users)).containsExactly("one", "two");
    }
}
