package io.rollcall.internal.lease;

import static io.rollcall.testing.ScriptedRegistry.RequestKind.DEREGISTER;
import static io.rollcall.testing.ScriptedRegistry.RequestKind.REGISTER;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.health.Health;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.Capability;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A registry without status support lists an instance only while the instance is UP. */
class WithoutStatusTest extends RegistrarFixture {

    @BeforeEach
    void disableStatusCapability() {
        registry.removeCapability(Capability.STATUS);
    }

    @Test
    void deregistersBeforeWaitingForCallersOnClose() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(5));

        loop.closeAsync();
        time.runDue();

        assertThat(registry.registered()).isEmpty();
        assertThat(loop.state()).isEqualTo(State.DRAINING);
        time.advance(ofSeconds(1));
        assertThat(loop.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void deregistersWhileDrainingAndRegistersWhenUp() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));

        setStatus(loop, InstanceStatus.DRAINING);
        time.advance(ofSeconds(60));
        assertThat(registry.registered()).isEmpty();

        setStatus(loop, InstanceStatus.UP);
        time.advance(ofSeconds(60));
        assertThat(registry.registered())
                .singleElement()
                .extracting(ServiceInstance::id)
                .isEqualTo("o-1");
        assertThat(registry.requestKinds()).startsWith(REGISTER, DEREGISTER).contains(REGISTER);
        assertThat(events).as("never lost").noneMatch(event -> event.contains("LOST"));
    }

    @Test
    void registersOnceChecksAreUp() {
        health = Health.of(InstanceStatus.STARTING, "db: no result yet");
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(60));
        assertThat(registry.registered()).isEmpty();
        assertThat(loop.isUp()).isFalse();

        health = Health.of(InstanceStatus.UP, "");
        loop.onHealthChanged();
        time.runDue();

        assertThat(registry.registered()).hasSize(1);
        assertThat(loop.isUp()).isTrue();
    }
}
