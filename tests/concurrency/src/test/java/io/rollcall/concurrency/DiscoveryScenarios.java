package io.rollcall.concurrency;

import io.rollcall.event.RollcallListener;
import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.internal.discovery.Discovery;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lookups, pushes and fetches of one cached service. */
final class DiscoveryScenarios implements RollcallListener {
    static final List<Scenario> ALL = List.of(
            new Scenario("discovery.pushDuringLookup", world -> new DiscoveryScenarios(world).pushDuringLookup()),
            new Scenario(
                    "discovery.pushDuringSlowListener",
                    world -> new DiscoveryScenarios(world).pushDuringSlowListener()),
            new Scenario("discovery.closeDuringLookup", world -> new DiscoveryScenarios(world).closeDuringLookup()));

    private static final Duration SWEEP_INTERVAL = Duration.ofMillis(300);

    private final World world;
    private final MemoryRegistry registry;
    private final Users users;
    private final Discovery discovery;
    private final List<Integer> notifiedSizes = new ArrayList<>();
    private final List<CompletionStage<?>> lookups = new ArrayList<>();
    private Runnable duringNextEvent = () -> {};
    private int runningListeners;

    private DiscoveryScenarios(World world) {
        this.world = world;
        registry = new MemoryRegistry(world, 1);
        users = new Users(world, ServicePolicy.defaults());
        discovery = registry.newDiscovery(users, this);
    }

    void pushDuringLookup() {
        world.race(
                this::lookUp,
                () -> {
                    lookUp();
                    world.advance(SWEEP_INTERVAL);
                },
                () -> {
                    registry.push(2);
                    world.allowThreadSwitch();
                    registry.push(3);
                });
        checkLastUpdate(3);
    }

    /** A random schedule rarely pauses a listener for a whole update, so the listener waits for the next push. */
    void pushDuringSlowListener() {
        lookUp();
        world.settle(2, SWEEP_INTERVAL);
        CompletableFuture<Void> pushed = new CompletableFuture<>();
        duringNextEvent = () -> {
            world.start(() -> {
                registry.push(3);
                pushed.complete(null);
                registry.push(4);
            });
            pushed.join();
        };
        world.race(() -> registry.push(2));
        checkLastUpdate(4);
    }

    void closeDuringLookup() {
        world.race(discovery::close, () -> {
            try {
                lookUp();
                world.advance(SWEEP_INTERVAL);
            } catch (IllegalStateException closed) {
                // A closed cache rejects lookups.
            }
        });
        world.checkDone(lookups);
        world.check(registry.watches.isEmpty(), "a watch stays open");
    }

    @Override
    public void onServiceChanged(ServiceChangedEvent event) {
        world.check(++runningListeners == 1, "two threads notify a listener concurrently");
        Runnable action = duringNextEvent;
        duringNextEvent = () -> {};
        action.run();
        world.allowThreadSwitch();
        notifiedSizes.add(event.after().instances().size());
        runningListeners--;
    }

    private void lookUp() {
        lookups.add(discovery.getOrCreate(Users.NAME).ready());
    }

    private void checkLastUpdate(int size) {
        world.settle(2, SWEEP_INTERVAL);
        world.checkDone(lookups);
        world.check(users.balancer.snapshot().instances().size() == size, "an update is lost");
        world.check(notifiedSizes.contains(size), "an event is lost");
        world.check(notifiedSizes.equals(List.copyOf(new TreeSet<>(notifiedSizes))), "events are out of order");
    }
}
