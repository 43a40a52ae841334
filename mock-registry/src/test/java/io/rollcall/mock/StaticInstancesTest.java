package io.rollcall.mock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegistrationRequest;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests static instances, whose leases the registry renews itself. */
class StaticInstancesTest {
    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().staticInstance(instance().build()).start();

    private static RegistrationRequest.Builder instance() {
        return RegistrationRequest.of("orders", "10.0.0.1", 8080).id("o-1");
    }

    @Test
    void doNotExpire() {
        registry.clock().advance(Duration.ofHours(1));

        assertThat(registry.instances()).hasSize(1);
    }

    @Test
    void removedInstancesStayAbsentUntilReset() {
        registry.expire("orders", "o-1");
        registry.clock().advance(Duration.ofMinutes(1));
        assertThat(registry.instances()).isEmpty();

        registry.reset();
        assertThat(registry.instances()).hasSize(1);

        registry.deregister("orders", "o-1");
        registry.restartEmpty();
        assertThat(registry.instances()).hasSize(1);
    }

    @Test
    void registrationWithSameIdTakesPrecedence() {
        registry.register(instance().generation(5).metadata("version", "2").build());
        registry.restart();

        assertThat(registry.instances())
                .singleElement()
                .extracting(RegisteredInstance::generation)
                .isEqualTo(5L);
    }
}
