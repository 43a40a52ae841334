package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.instance;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static io.rollcall.testing.process.GarbageCollection.awaitCollection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.loadbalancer.NoInstanceException;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiscoveryTest {
    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private final FakeDiscoveryBackend registry = fixture.registry;

    @Test
    void waitingCallersShareOneLookup() {
        registry.setView("incarnation-1", 1, up("a"));
        CachedService users = fixture.discovery.getOrCreate("users");

        CompletableFuture<ServiceSnapshot> first = users.ready().toCompletableFuture();
        CompletableFuture<ServiceSnapshot> second = users.ready().toCompletableFuture();
        fixture.time.runDue();

        assertThat(first).isCompletedWithValueMatching(s -> s.instances().size() == 1);
        assertThat(second).isCompletedWithValueMatching(s -> s.instances().size() == 1);
        assertThat(registry.fetches).hasSize(1);
        assertThat(fixture.discovery.getOrCreate("users")).isSameAs(users);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callersWaitWhileRegistryDoesNotKnowServiceYet(boolean isPushed) {
        registry.uninitialized = true;
        CachedService users = fixture.discovery.getOrCreate("users");
        CompletableFuture<ServiceSnapshot> first = users.ready().toCompletableFuture();
        fixture.advance(Duration.ofSeconds(20));
        assertThat(first).isNotDone();
        assertThat(registry.fetches).as("it is asked less and less").hasSizeBetween(5, 25);

        registry.uninitialized = false;
        if (isPushed) {
            registry.setAndPush("incarnation-1", 1, up("a"));
        } else {
            registry.setView("incarnation-1", 1, up("a"));
        }
        fixture.advance(isPushed ? Duration.ZERO : Duration.ofSeconds(6));

        assertThat(first).isCompletedWithValueMatching(s -> s.instances().size() == 1);
    }

    @Test
    void onlyCompletesFirstLookupsIfUpdatesAreDisabled() {
        fixture.discovery.disableUpdates();
        registry.uninitialized = true;
        CachedService users = fixture.watchService("users");

        registry.uninitialized = false;
        registry.setView("incarnation-1", 1, up("a"));
        fixture.advance(Duration.ofSeconds(6));
        assertThat(users.hasSnapshot()).isTrue();
        registry.fetches.clear();
        fixture.advance(Duration.ofMinutes(5));

        assertThat(registry.fetches).isEmpty();
        assertThat(registry.watchRequests).isEmpty();
    }

    @Test
    void keepsInstancesWhileRestartedRegistryDoesNotKnowService() {
        CachedService users = watchWith(up("a"));
        registry.uninitialized = true;

        fixture.advance(Duration.ofMinutes(5));

        assertThat(ids(users)).containsExactly("a");
    }

    @Test
    void appliesPushedChangesImmediately() {
        CachedService users = watchWith(up("a"));
        int requestsBefore = registry.fetches.size();

        registry.setAndPush("incarnation-1", 2, up("a"), up("b"));

        assertThat(ids(users)).containsExactly("a", "b");
        assertThat(users.balancer().snapshot().source()).isEqualTo(Source.PUSH);
        assertThat(registry.fetches).hasSize(requestsBefore);
    }

    @Test
    void pollsIfWatchPublishesNothing() {
        CachedService users = watchWith(up("a"));
        registry.setView("incarnation-1", 2, up("b"));

        fixture.advance(Duration.ofSeconds(31));

        assertThat(ids(users)).containsExactly("b");
        assertThat(users.balancer().snapshot().source()).isEqualTo(Source.PULL);
    }

    @Test
    void unchangedResponseResetsAge() {
        CachedService users = watchWith(up("a"));

        fixture.advance(Duration.ofMinutes(10));

        assertThat(users.balancer().snapshot().age()).isLessThan(Duration.ofSeconds(31));
        assertThat(registry.fetches).hasSizeBetween(20, 30);
    }

    @Test
    void withoutAWatchServicesAreFetchedMoreOften() {
        registry.pushEnabled = false;
        watchWith(up("a"));
        int requestsBefore = registry.fetches.size();

        fixture.advance(Duration.ofMinutes(1));

        assertThat(registry.fetches.size() - requestsBefore).isBetween(12, 15);
    }

    /**
     * Fault: Calls fail while the registry is down, although the client already knows the instances
     * (smallrye-stork#231).
     */
    @Test
    void keepsStaleInstancesWhileRegistryIsDown() {
        CachedService users = watchWith(up("a"));
        registry.startOutage();

        fixture.advance(Duration.ofHours(1));

        assertThat(users.balancer().choose().id()).isEqualTo("a");
        assertThat(users.balancer().snapshot().age()).isGreaterThan(Duration.ofMinutes(59));

        registry.setView("incarnation-1", 2, up("b"));
        registry.endOutage();
        fixture.advance(Duration.ofSeconds(6));

        assertThat(ids(users)).containsExactly("b");
    }

    @Test
    void unusableResponsesAreSurvived() {
        CachedService users = watchWith(up("a"));
        registry.failure = new IllegalStateException("a bug of a backend");
        registry.endWatches();
        fixture.advance(Duration.ofMinutes(1));
        assertThat(ids(users)).containsExactly("a");
        assertThat(registry.fetches).hasSizeBetween(12, 60);

        registry.setView("incarnation-1", 2, up("b"));
        registry.endOutage();
        fixture.advance(Duration.ofSeconds(6));

        assertThat(ids(users)).containsExactly("b");
        assertThat(registry.openWatches).hasSize(1);
    }

    @Test
    void errorOfTheThreadPoolIsSurvived() {
        CachedService users = watchWith(up("a"));
        fixture.io = task -> {
            throw new OutOfMemoryError("unable to create native thread");
        };
        registry.endWatches();
        fixture.advance(Duration.ofMinutes(1));

        registry.setView("incarnation-1", 2, up("b"));
        fixture.io = fixture.time;
        fixture.advance(Duration.ofSeconds(6));

        assertThat(ids(users)).containsExactly("b");
        assertThat(registry.openWatches).hasSize(1);
    }

    @ParameterizedTest(name = "a strategy that throws affects no other service, when it compiles: {0}")
    @ValueSource(booleans = {true, false})
    void strategyThatThrowsAffectsNoOtherService(boolean throwsOnCompile) {
        fixture.policies.put(
                "odd",
                ServicePolicy.builder()
                        .strategy(new ThrowingStrategy(throwsOnCompile))
                        .build());
        CachedService users = watchWith(up("a"));
        fixture.watchService("odd");
        registry.push(ServiceView.builder("odd")
                .incarnation("incarnation-1")
                .revision(1)
                .instances(List.of(up("x")))
                .build());
        registry.setView("incarnation-1", 2, up("b"));

        fixture.advance(Duration.ofSeconds(31));

        assertThat(ids(users)).containsExactly("b");
    }

    /** Fault: An older instance list arrives late and replaces a newer list. */
    @Test
    void olderRevisionIsDropped() {
        CachedService users = watchWith(up("a"));
        ServiceView staleView = registry.setView("incarnation-1", 1, up("a"));
        registry.setAndPush("incarnation-1", 3, up("c"));

        registry.push(staleView);
        registry.setView("incarnation-1", 2, up("b"));
        fixture.advance(Duration.ofSeconds(31));

        assertThat(ids(users)).containsExactly("c");
        assertThat(users.balancer().snapshot().revision()).isEqualTo(3);
    }

    @Test
    void responseOfThePreviousIncarnationIsDropped() {
        CachedService users = watchWith(up("a"));
        registry.setView("incarnation-1", 9, up("dead"));
        registry.onFetch = () -> registry.push(ServiceView.builder("users")
                .incarnation("incarnation-2")
                .revision(1)
                .instances(List.of(up("a")))
                .build());

        fixture.advance(Duration.ofSeconds(31));

        assertThat(ids(users)).containsExactly("a");
        assertThat(users.balancer().snapshot().revision()).isEqualTo(1);
    }

    @Test
    void newIncarnationMayHaveLowRevisions() {
        CachedService users = watchWith(up("a"));
        registry.setAndPush("incarnation-1", 500, up("a"));

        registry.setAndPush("incarnation-2", 1, up("a"), up("b"));

        assertThat(ids(users)).containsExactly("a", "b");
    }

    /** Fault: A client misses a metadata change because the instance's address is unchanged. */
    @Test
    void detectsMetadataChange() {
        CachedService users = watchWith(up("a"));
        List<ServiceSnapshot> notifications = new ArrayList<>();
        users.subscribe(event -> notifications.add(event.after()));

        registry.setAndPush("incarnation-1", 2, instance("a").zone("eu-1b").build());
        fixture.time.runDue();

        assertThat(users.balancer().choose().zone()).isEqualTo("eu-1b");
        assertThat(notifications)
                .singleElement()
                .satisfies(s -> assertThat(s.revision()).isEqualTo(2));
    }

    /** Fault: An instance restarts on another port, but callers keep using the old port (spring-cloud-commons#842). */
    @Test
    void newAddressReplacesTheOld() {
        CachedService users = watchWith(instance("a").generation(1).port(1000).build());

        registry.setAndPush(
                "incarnation-1", 2, instance("a").generation(2).port(2000).build());

        assertThat(users.balancer().choose().port()).isEqualTo(2000);
        assertThat(ids(users)).containsExactly("a");
    }

    @Test
    void treatsUnknownServiceAsEmpty() {
        CachedService unknownService = fixture.watchService("unknown");

        assertThat(unknownService.hasSnapshot()).isTrue();
        assertThatThrownBy(() -> unknownService.balancer().choose()).isInstanceOf(NoInstanceException.class);
    }

    @Test
    void doesNotBlockCallersAfterFailedLookup() {
        registry.startOutage();
        CachedService users = fixture.discovery.getOrCreate("users");
        assertThatThrownBy(() -> users.awaitSnapshot(new CompletableFuture<>()))
                .hasMessageContaining("did not respond within 50ms");
        CompletableFuture<ServiceSnapshot> attempt = users.ready().toCompletableFuture();
        fixture.time.runDue();

        assertThat(attempt).isCompletedExceptionally();
        assertThat(users.ready().toCompletableFuture()).isNotDone();
        assertThatThrownBy(() -> users.awaitSnapshot(new CompletableFuture<>()))
                .isInstanceOf(RegistryException.class)
                .hasMessageContainingAll("The instances of users are not known yet", "The registry is down.");

        registry.endOutage();
        fixture.advance(Duration.ofSeconds(6));

        users.awaitSnapshot(new CompletableFuture<>());
        assertThat(users.ready().toCompletableFuture()).isCompleted();
    }

    @Test
    void throwingSubscriberDoesNotAffectOthers() {
        CachedService users = watchWith(up("a"));
        List<Long> notifications = new ArrayList<>();
        users.subscribe(event -> {
            throw new IllegalStateException("a listener's bug");
        });
        users.subscribe(event -> notifications.add(event.after().revision()));

        registry.setAndPush("incarnation-1", 2, up("b"));
        registry.setAndPush("incarnation-1", 3, up("c"));
        fixture.time.runDue();

        assertThat(notifications).containsExactly(2L, 3L);
    }

    @Test
    void evictsServicesWithoutInstances() {
        CachedService users = watchWith(up("a"));
        CachedService unknownService = fixture.watchService("unknown");
        fixture.advance(Duration.ofMinutes(11));

        assertThat(fixture.evictedServices).containsExactly("unknown");
        assertThat(unknownService.hasSnapshot()).isFalse();
        assertThat(users.hasSnapshot()).isTrue();
        assertThat(fixture.watchService("unknown")).isNotSameAs(unknownService);
    }

    @Test
    @Tag("extended")
    void retainsNoStateOfRemovedInstances() {
        CachedService users = watchWith(up("stays"));
        List<WeakReference<ServiceInstance>> references = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            ServiceInstance temporaryInstance = instance("i-" + i).build();
            references.add(new WeakReference<>(temporaryInstance));
            registry.setAndPush("incarnation-1", 2 + i, up("stays"), temporaryInstance);
        }
        registry.setAndPush("incarnation-1", 20_000, up("stays"));
        fixture.time.runDue();
        fixture.events.clear();

        awaitCollection(references);
        assertThat(ids(users)).containsExactly("stays");
    }

    @Test
    void closeEndsTheWatchAndAllFetches() {
        CachedService users = watchWith(up("a"));
        registry.startOutage();
        CompletableFuture<ServiceSnapshot> pendingLookup =
                fixture.discovery.getOrCreate("other").ready().toCompletableFuture();

        fixture.discovery.close();
        int requestsBefore = registry.fetches.size();
        fixture.advance(Duration.ofMinutes(5));

        assertThat(registry.openWatches).isEmpty();
        assertThat(registry.fetches.size() - requestsBefore).isLessThanOrEqualTo(1);
        assertThat(pendingLookup).isCompletedExceptionally();
        assertThat(users.balancer().choose().id()).isEqualTo("a");
        assertThatThrownBy(() -> fixture.discovery.getOrCreate("new")).isInstanceOf(IllegalStateException.class);
    }

    private CachedService watchWith(ServiceInstance... instances) {
        registry.setView("incarnation-1", 1, instances);
        return fixture.watchService("users");
    }

    private record ThrowingStrategy(boolean throwsOnCompile) implements Strategy {
        @Override
        public String name() {
            return "throwing";
        }

        @Override
        public Picker compile(Candidates candidates) {
            if (throwsOnCompile) {
                throw new NoSuchMethodError("a strategy's library is another version");
            }
            return request -> candidates.list().get(0);
        }

        @Override
        public void tick(Candidate candidate, long nowNanos) {
            throw new NoSuchMethodError("a strategy's library is another version");
        }
    }
}
