package io.rollcall.concurrency;

import io.rollcall.event.RegistrationStateChangedEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.health.Health;
import io.rollcall.internal.lease.LeaseLoop;
import io.rollcall.internal.lease.Registrar;
import io.rollcall.internal.lease.RegistrationConfig;
import io.rollcall.registration.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Changes of a registration that race its heartbeats. */
final class LeaseScenarios {
    static final List<Scenario> ALL = List.of(
            new Scenario("lease.updateTwice", world -> new LeaseScenarios(world).updateTwice()),
            new Scenario("lease.closeDuringUpdate", world -> new LeaseScenarios(world).closeDuringUpdate()));

    private final World world;
    private final MemoryRegistry registry;
    private final List<RegistrationStateChangedEvent> events = new ArrayList<>();
    private final LeaseLoop loop;

    private LeaseScenarios(World world) {
        this.world = world;
        registry = new MemoryRegistry(world, 0);
        RollcallListener listener = new RollcallListener() {
            @Override
            public void onRegistrationStateChanged(RegistrationStateChangedEvent event) {
                world.allowThreadSwitch();
                events.add(event);
            }
        };
        Registrar registrar = new Registrar(
                registry,
                world.runtime,
                RegistrationConfig.defaults(),
                () -> "127.0.0.1",
                new Listeners(List.of(listener)));
        loop = registrar.register(registrar.fillDefaults(Users.instance(1)), () -> Health.UNCHECKED);
    }

    void updateTwice() {
        world.race(() -> addMetadata("a"), () -> addMetadata("b"), () -> world.advance(Duration.ofSeconds(11)));
        world.settle(2, Duration.ofMillis(500));
        world.check(
                registry.registeredInstance.metadata("a") != null && registry.registeredInstance.metadata("b") != null,
                "an update is lost");
    }

    void closeDuringUpdate() {
        List<CompletionStage<?>> stages = new ArrayList<>();
        Runnable update = () -> {
            stages.add(loop.whenUp());
            try {
                addMetadata("a");
            } catch (IllegalStateException closing) {
                // A registration that is closing rejects updates.
            }
            stages.add(loop.whenUp());
        };
        world.race(update, () -> stages.add(loop.closeAsync()), () -> world.advance(Duration.ofSeconds(1)));
        world.settle(4, Duration.ofSeconds(1));
        world.check(
                registry.registeredInstance == null && loop.state() == Registration.State.CLOSED,
                "the instance stays registered");
        world.checkDone(stages);
        for (int i = 1; i < events.size(); i++) {
            world.check(events.get(i).before() == events.get(i - 1).after(), "events are out of order");
        }
    }

    private void addMetadata(String key) {
        loop.update(instance -> instance.metadata(key, "true"));
    }
}
