package io.rollcall.mock.internal.store;

import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A store on a virtual clock, with a 30 s TTL, a 10 s heartbeat and a 1 s sweep interval. */
final class StoreFixture {
    final VirtualClock clock = VirtualClock.create();
    final List<String> changes = new ArrayList<>();
    final InstanceStore store;

    StoreFixture() {
        this(100_000);
    }

    StoreFixture(int maxInstances) {
        this(new StoreLimits(maxInstances, Long.MAX_VALUE, Long.MAX_VALUE));
    }

    StoreFixture(StoreLimits limits) {
        LeaseConfig terms =
                new LeaseConfig(Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ZERO);
        store = new InstanceStore(clock, terms, limits, changes::add);
    }

    /** Schedules the periodic sweep. */
    StoreFixture withSweeper() {
        clock.every("sweeper", Duration.ofSeconds(1), store::sweep);
        return this;
    }

    static RegistrationRequest.Builder instance(String service, String id) {
        return RegistrationRequest.of(service, "10.0.0.1", 8080).id(id);
    }

    RegisteredInstance register(String service, String id) {
        return store.register(instance(service, id).build());
    }

    UpdateResult heartbeat(String service, String id) {
        return store.heartbeat(service, id, null, InstanceStore.ANY_GENERATION);
    }

    UpdateResult heartbeat(String service, String id, RegisteredStatus status) {
        return store.heartbeat(service, id, status, InstanceStore.ANY_GENERATION);
    }

    UpdateResult remove(String service, String id) {
        return store.deregister(service, id, InstanceStore.ANY_GENERATION, Origin.CLIENT);
    }

    List<String> ids(String service) {
        return store.snapshot(service).instances().stream()
                .map(RegisteredInstance::id)
                .toList();
    }

    void advance(Duration time) {
        clock.advance(time);
    }
}
