package io.rollcall.concurrency;

import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.LeaseConfig;
import io.rollcall.mock.internal.store.Origin;
import io.rollcall.mock.internal.store.Snapshot;
import io.rollcall.mock.internal.store.StoreLimits;
import io.rollcall.mock.internal.store.UpdateResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The mock registry's store, whose heartbeats and reads usually take no lock. It starts with one instance, and has room
 * for two.
 */
final class StoreScenarios {
    static final List<Scenario> ALL = List.of(
            new Scenario("store.renewAtExpiry", world -> new StoreScenarios(world).renewAtExpiry()),
            new Scenario("store.replaceGeneration", world -> new StoreScenarios(world).replaceGeneration()),
            new Scenario("store.competeForCapacity", world -> new StoreScenarios(world).competeForCapacity()));

    private static final Duration TTL = Duration.ofSeconds(30);

    private final World world;
    private final VirtualClock clock = VirtualClock.create();
    private final InstanceStore store = new InstanceStore(
            clock,
            new LeaseConfig(TTL, Duration.ofSeconds(10), TTL, Duration.ZERO),
            new StoreLimits(2, Long.MAX_VALUE, Long.MAX_VALUE),
            service -> {});
    private final Map<Long, List<RegisteredInstance>> seenByRevision = new HashMap<>();
    private UpdateResult heartbeat;

    private StoreScenarios(World world) {
        this.world = world;
        register(Users.NAME, 1);
    }

    void renewAtExpiry() {
        clock.advance(TTL.minusMillis(1));
        raceAndCheck(() -> heartbeat = store.heartbeat(Users.NAME, "a", null, 1), () -> {
            clock.advance(Duration.ofMillis(2));
            store.sweep();
        });
        world.check(
                store.find(Users.NAME, "a").isPresent() == (heartbeat == UpdateResult.DONE),
                "a heartbeat's result is wrong");
    }

    void replaceGeneration() {
        raceAndCheck(
                () -> register(Users.NAME, 2),
                () -> store.heartbeat(Users.NAME, "a", RegisteredStatus.DRAINING, 1),
                () -> store.deregister(Users.NAME, "a", 1, Origin.CLIENT));
        RegisteredInstance instance = store.find(Users.NAME, "a").orElse(null);
        world.check(
                instance != null && instance.generation() == 2 && instance.status() == RegisteredStatus.UP,
                "an old generation changes a new one");
    }

    void competeForCapacity() {
        raceAndCheck(() -> register("orders", 1), () -> register("billing", 1));
        world.check(store.instances() == 2, "the capacity is exceeded, or not used");
    }

    private void register(String service, long generation) {
        try {
            store.register(RegistrationRequest.of(service, "127.0.0.1", 1)
                    .id("a")
                    .generation(generation)
                    .build());
        } catch (RejectedRequestException full) {
            // Each scenario checks which instances are registered.
        }
    }

    private void readSnapshot() {
        Snapshot snapshot = store.snapshot(Users.NAME);
        List<RegisteredInstance> firstInstances =
                seenByRevision.computeIfAbsent(snapshot.revision(), revision -> snapshot.instances());
        world.check(firstInstances.equals(snapshot.instances()), "one revision has two instance lists");
    }

    private void raceAndCheck(Runnable... tasks) {
        readSnapshot();
        world.start(this::readSnapshot);
        world.race(tasks);
        readSnapshot();
        int listedCount = store.names().stream()
                .mapToInt(name -> store.snapshot(name).instances().size())
                .sum();
        world.check(listedCount == store.instances(), "the snapshots and the used capacity differ");
    }
}
