package io.rollcall.concurrency;

import io.rollcall.DiscoveredService;
import io.rollcall.DiscoveredServices;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.ServiceEvictedEvent;
import io.rollcall.internal.call.shared.CallConfig;
import io.rollcall.internal.call.shared.CallEnvironment;
import io.rollcall.internal.discovery.CachedService;
import io.rollcall.internal.discovery.Discovery;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.time.Duration;
import java.util.List;

/** Uses a service during the sweep that finds it empty for more than ten minutes. */
final class EvictionScenarios implements InstrumentationListener {
    static final List<Scenario> ALL = List.of(
            new Scenario("eviction.subscribe", world -> new EvictionScenarios(world).subscribe()),
            new Scenario("eviction.setPolicy", world -> new EvictionScenarios(world).setPolicy()),
            new Scenario("eviction.lookUp", world -> new EvictionScenarios(world).lookUp()));

    private final World world;
    private final Discovery discovery;
    private final DiscoveredService users;
    private final CachedService originalEntry;

    private EvictionScenarios(World world) {
        this.world = world;
        discovery = new MemoryRegistry(world, 0).newDiscovery(new Users(world, ServicePolicy.defaults()), this);
        CallEnvironment calls = CallEnvironment.of(world.runtime, world::start, CallConfig.defaults(Thread::new));
        users = DiscoveredServices.create(Users.NAME, discovery, calls);
        originalEntry = discovery.find(Users.NAME);
        world.awaitThreads();
    }

    void subscribe() {
        raceEviction(() -> users.onChange(change -> {}));
        world.check(discovery.services().contains(Users.NAME), "a subscription is lost");
    }

    void setPolicy() {
        raceEviction(() -> users.setPolicy(ServicePolicy.defaults()));
        world.check(discovery.services().contains(Users.NAME), "a policy is lost");
    }

    void lookUp() {
        raceEviction(() -> users.ready().toCompletableFuture().join());
    }

    @Override
    public void onServiceEvicted(ServiceEvictedEvent event) {
        world.delayThread();
        CachedService entry = discovery.find(Users.NAME);
        world.check(entry == null || entry == originalEntry, "listeners discard the state of a new entry");
    }

    private void raceEviction(Runnable action) {
        world.race(() -> world.advance(Duration.ofMinutes(11)), () -> {
            world.delayThread();
            action.run();
        });
    }
}
