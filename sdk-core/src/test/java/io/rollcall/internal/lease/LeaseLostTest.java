package io.rollcall.internal.lease;

import static io.rollcall.mock.request.Operation.HEARTBEAT;
import static io.rollcall.mock.request.RequestPattern.heartbeat;
import static io.rollcall.mock.request.RequestPattern.register;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.health.Health;
import io.rollcall.internal.registry.http.HttpRegistryProvider;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.testing.VirtualScheduler;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A lease that is lost between two heartbeats, over HTTP: time is virtual, requests are real. */
class LeaseLostTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    private final VirtualScheduler time = new VirtualScheduler();

    @Test
    void lostLeaseRegistersAgain() {
        try (RegistryBackend backend =
                new HttpRegistryProvider().create(registry.uri(), BackendContext.of(time, ofSeconds(60)))) {
            Registrar registrar = new Registrar(
                    backend,
                    new SdkRuntime(time, Randomness.seeded(1), time, Runnable::run, Runnable::run),
                    RegistrationConfig.defaults(),
                    () -> "10.0.0.1",
                    new Listeners(List.of()));
            LeaseLoop orders = registrar.register(
                    registrar.fillDefaults(
                            ServiceInstance.named("orders").id("o-1").port(80).build()),
                    () -> Health.UNCHECKED);
            time.advance(ofSeconds(11));
            assertThat(registry.requests(register())).hasSize(1);
            registry.faults().on(HEARTBEAT).loseLease().once();

            time.advance(ofSeconds(11));

            assertThat(registry.requests(register())).hasSize(2);
            assertThat(orders.state()).isEqualTo(State.REGISTERED);
            time.advance(ofSeconds(11));
            assertThat(registry.requests(heartbeat())).hasSize(3);
        }
    }
}
