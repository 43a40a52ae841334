package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.draining;
import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.instance;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.event.RollcallListener;
import io.rollcall.event.WatchChangedEvent;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.discovery.disk.SnapshotFile;
import io.rollcall.internal.event.Listeners;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.testing.VirtualScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Uses two registries on virtual time, while instances migrate from the old registry to the new registry. */
class SeveralRegistriesTest {
    private final VirtualScheduler time = new VirtualScheduler();
    private final FakeDiscoveryBackend first = new FakeDiscoveryBackend(time);
    private final FakeDiscoveryBackend second = new FakeDiscoveryBackend(time);
    private final List<Boolean> watchStates = new ArrayList<>();
    private final List<Runnable> stalledRequests = new ArrayList<>();
    private final ServicePolicy.Builder policy = ServicePolicy.builder();
    private boolean firstHangs;

    @AutoClose
    private final Discovery discovery = new Discovery(
            List.of(
                    new DiscoverySource(
                            first,
                            this::runFirstRegistryRequest,
                            view -> view,
                            service -> new SnapshotFile(null, service, time, time, time),
                            false,
                            false),
                    new DiscoverySource(
                            second,
                            time,
                            view -> view,
                            service -> new SnapshotFile(null, service, time, time, time),
                            false,
                            false)),
            new SdkRuntime(time, Randomness.seeded(1), time, time, time),
            DiscoveryConfig.of(ofSeconds(30), ofMillis(2_000), ofSeconds(30)),
            service -> LoadBalancer.builder(service)
                    .randomness(Randomness.seeded(1))
                    .clock(time)
                    .policy(policy.build())
                    .build(),
            new Listeners(List.of(new RollcallListener() {
                @Override
                public void onWatchChanged(WatchChangedEvent event) {
                    watchStates.add(event.connected());
                }
            })),
            Runnable::run);

    private void runFirstRegistryRequest(Runnable request) {
        if (firstHangs) {
            stalledRequests.add(request);
        } else {
            time.execute(request);
        }
    }

    private CachedService watchService() {
        CachedService users = discovery.getOrCreate("users");
        time.advance(ofMillis(500));
        return users;
    }

    private static ServiceInstance registeredAt(ServiceInstance.Builder instance, long registeredAt) {
        return instance.registeredAt(registeredAt).build();
    }

    @Test
    void mergesAndDeduplicatesInstancesOfBothRegistries() {
        first.setView("x", 7, up("a"), up("b"));
        second.setView(
                "y",
                3,
                up("b"),
                up("c"),
                instance("other-name-of-a").port(up("a").port()).build());

        CachedService users = watchService();

        assertThat(ids(users)).containsExactly("a", "b", "c");
        assertThat(watchStates).containsExactly(true);
        first.endWatches();
        time.runDue();
        assertThat(watchStates).containsExactly(true, false);
    }

    @Test
    void waitsForOtherRegistryIfOneDoesNotKnowService() {
        firstHangs = true;
        first.setView("x", 7, up("a"));

        CompletableFuture<?> ready = discovery.getOrCreate("users").ready().toCompletableFuture();
        time.advance(ofMillis(1_900));
        assertThat(ready).isNotDone();
        firstHangs = false;
        stalledRequests.forEach(Runnable::run);
        time.runDue();

        assertThat(ready).isDone();
        assertThat(ids(discovery.getOrCreate("users"))).containsExactly("a");
    }

    static Stream<ServiceInstance> ineligibleInstances() {
        return Stream.of(
                        instance("staging").env("staging"),
                        instance("preview").env("prod").metadata("lane", "pr-1"),
                        instance("standby").env("prod").weight(0),
                        instance("starting").env("prod").status(InstanceStatus.STARTING),
                        instance("draining").env("prod").status(InstanceStatus.DRAINING))
                .map(ServiceInstance.Builder::build);
    }

    @ParameterizedTest
    @MethodSource("ineligibleInstances")
    void waitsBrieflyForOtherRegistryIfNoInstanceIsEligible(ServiceInstance instance) {
        policy.require(Subset.env("prod")).laneHeader("x-lane");
        firstHangs = true;
        second.setView("y", 3, instance);

        CachedService users = watchService();

        assertThat(users.hasSnapshot()).isFalse();
        time.advance(ofSeconds(1));
        assertThat(users.hasSnapshot()).isTrue();
    }

    @Test
    void doesNotWaitForOtherRegistryIfOnlyConditionalRouteReachesInstance() {
        policy.route(Route.when(RequestMatch.attribute("x-tenant").is("a")).to(Subset.all()))
                .route(Route.to(Subset.env("none")).strict());
        firstHangs = true;
        second.setView("y", 3, up("a"));

        assertThat(watchService().hasSnapshot()).isTrue();
    }

    @Test
    void waitsForHangingRegistryOnlyIfOtherHasNoInstances() {
        firstHangs = true;
        second.setView("y", 3, up("c"));

        assertThat(ids(watchService())).containsExactly("c");

        CachedService unknownService = discovery.getOrCreate("unknown");
        assertThat(unknownService.hasSnapshot()).isFalse();
        time.advance(ofSeconds(2));
        assertThat(unknownService.hasSnapshot())
                .as("the request is still running")
                .isFalse();

        first.startOutage();
        firstHangs = false;
        stalledRequests.forEach(Runnable::run);
        time.runDue();
        assertThat(unknownService.hasSnapshot()).as("the request has failed").isTrue();
    }

    @Test
    void failureOfOneRegistryDoesNotAffectOther() {
        first.setView("x", 7, up("a"), up("b"));
        second.setView("y", 3, up("b"), up("c"));
        CachedService users = watchService();

        first.startOutage();
        time.advance(ofSeconds(300));
        assertThat(ids(users)).containsExactly("a", "b", "c");

        first.endOutage();
        first.setView("x2", 1);
        time.advance(ofSeconds(10));
        assertThat(ids(users)).as("a is retained, b is listed elsewhere").containsExactly("a", "b", "c");
        assertThat(users.balancer().snapshot().unconfirmed().retained()).containsExactly("a");

        time.advance(ofSeconds(60));
        assertThat(ids(users)).containsExactly("b", "c");
    }

    @Test
    void skipsDrainingOrRemovedInstanceThatLaggingRegistryLists() {
        ServiceInstance a = registeredAt(instance("a"), 1_000);
        first.setView("x", 7, a, up("b"));
        second.setView("y", 3, a, up("b"));
        CachedService users = watchService();

        second.setAndPush("y", 4, registeredAt(instance("a").status(InstanceStatus.DRAINING), 1_000), up("b"));
        assertThat(users.balancer().snapshot().instances())
                .filteredOn(instance -> instance.id().equals("a"))
                .singleElement()
                .extracting(ServiceInstance::status)
                .isEqualTo(InstanceStatus.DRAINING);

        second.setAndPush("y", 5, up("b"));
        assertThat(ids(users)).containsExactly("b");

        // The instance has restarted, and registers only in the first registry.
        first.setAndPush("x", 8, registeredAt(instance("a"), 2_000), up("b"));
        assertThat(ids(users)).containsExactly("a", "b");
    }

    @Test
    void skipsRemovedInstanceAfterManyRemovals() {
        ServiceInstance a = registeredAt(instance("a"), 1_000);
        first.setView("x", 7, a, up("b"));
        second.setView(
                "y",
                3,
                IntStream.range(0, 1_000).mapToObj(i -> draining("former-" + i)).toArray(ServiceInstance[]::new));
        CachedService users = watchService();

        second.setAndPush("y", 4, registeredAt(instance("a").status(InstanceStatus.DRAINING), 1_000));
        second.setAndPush("y", 5);

        assertThat(ids(users)).containsExactly("b");
    }

    @Test
    void newerProcessReplacesStaleEntryOfDeadRegistry() {
        first.setView("x", 7, instance("a").generation(1).build());
        second.setView("y", 3, draining("b"));
        CachedService users = watchService();
        first.startOutage();

        second.setAndPush("y", 4, instance("a").port(9).generation(2).build());

        assertThat(users.balancer().snapshot().instances())
                .singleElement()
                .extracting(ServiceInstance::port)
                .isEqualTo(9);
    }

    @Test
    void keepsSameIdsInTwoRegionsSeparate() {
        first.setView("x", 7, instance("a").generation(1).build(), up("b"));
        second.setView("y", 3, instance("a").port(9).generation(2).build());

        CachedService users = watchService();
        assertThat(ids(users)).containsExactly("a", "a.10.0.0.1-9", "b");

        first.setAndPush("x", 8, up("b"));
        assertThat(ids(users)).as("the other one keeps its id").contains("a.10.0.0.1-9");
        first.setAndPush("x", 9, instance("a").generation(3).build(), up("b"));
        assertThat(ids(users)).containsExactly("a", "a.10.0.0.1-9", "b");
    }

    @Test
    void treatsOneRegistrationAtTwoAddressesAsOneInstance() {
        first.setView("x", 7, registeredAt(instance("a").generation(1), 1_000));
        second.setView("y", 3, registeredAt(instance("a").host("a.example").generation(1), 1_000));

        assertThat(ids(watchService())).containsExactly("a");
    }
}
