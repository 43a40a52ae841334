package io.rollcall.internal.lease;

import io.rollcall.event.HeartbeatOverdueEvent;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.RegistrationHealthChangedEvent;
import io.rollcall.event.RegistrationStateChangedEvent;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.address.HostAddress;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.health.Health;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.testing.ScriptedRegistry;
import io.rollcall.testing.VirtualScheduler;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A registrar and a scripted registry on virtual time. Registry calls run on the thread that advances time. */
class RegistrarFixture {
    final VirtualScheduler time = new VirtualScheduler();
    final ScriptedRegistry registry = new ScriptedRegistry(time);
    final Registrar registrar;
    final List<String> events = new ArrayList<>();
    final List<HeartbeatOverdueEvent> overdueEvents = new ArrayList<>();
    Executor ioExecutor = Runnable::run;
    /** Runs whenever the registrar reads its clock. */
    Runnable onClockRead = () -> {};

    /** Runs when a listener receives a state change. */
    Runnable onEvent = () -> {};

    /** Finds this process's host. */
    HostAddress ownAddress = () -> "192.0.2.7";

    Health health = Health.UNCHECKED;

    RegistrarFixture() {
        this(RegistrationConfig.defaults());
    }

    private RegistrarFixture(RegistrationConfig config) {
        this(config, registry -> {});
    }

    RegistrarFixture(RegistrationConfig config, Consumer<ScriptedRegistry> setup) {
        setup.accept(registry);
        registrar = new Registrar(
                registry,
                new SdkRuntime(
                        new Clock(), Randomness.seeded(7), time, task -> ioExecutor.execute(task), Runnable::run),
                config,
                new CurrentAddress(),
                new Listeners(List.of(new EventRecorder())));
    }

    static RegistrarFixture fixtureWith(RegistrationConfig config) {
        return new RegistrarFixture(config);
    }

    LeaseLoop register(ServiceInstance instance) {
        return registrar.register(registrar.fillDefaults(instance), () -> health);
    }

    /** Advances time after the next request, because fail-fast blocks the test's thread until the retries have run. */
    void advanceAfterNextRequest(Duration duration) {
        ioExecutor = task -> {
            ioExecutor = Runnable::run;
            task.run();
            time.advance(duration);
        };
    }

    /** Makes the next request take {@code duration}. */
    void delayNextRequest(Duration duration) {
        ioExecutor = task -> {
            ioExecutor = Runnable::run;
            time.leap(duration);
            task.run();
        };
    }

    static ServiceInstance orders() {
        return ServiceInstance.named("orders")
                .id("o-1")
                .host("10.0.0.1")
                .port(8080)
                .build();
    }

    static void setStatus(LeaseLoop lease, InstanceStatus status) {
        lease.update(instance -> instance.status(status));
    }

    private final class CurrentAddress implements HostAddress {

        @Override
        public String get() {
            return ownAddress.get();
        }

        @Override
        public boolean isLost(String address) {
            return ownAddress.isLost(address);
        }

        @Override
        public @Nullable String replacementFor(String lostAddress) {
            return ownAddress.replacementFor(lostAddress);
        }
    }

    private final class Clock implements TimeSource {

        @Override
        public long nanoTime() {
            onClockRead.run();
            return time.nanoTime();
        }

        @Override
        public long currentTimeMillis() {
            return time.currentTimeMillis();
        }
    }

    private final class EventRecorder implements InstrumentationListener {

        @Override
        public void onRegistrationStateChanged(RegistrationStateChangedEvent event) {
            events.add(event.before() + " → " + event.after());
            onEvent.run();
        }

        @Override
        public void onRegistrationHealthChanged(RegistrationHealthChangedEvent event) {
            events.add(event.healthy() ? "healthy" : "unhealthy: " + event.reason());
        }

        @Override
        public void onHeartbeatOverdue(HeartbeatOverdueEvent event) {
            overdueEvents.add(event);
        }
    }
}
