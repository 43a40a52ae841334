package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.registry.RegistryException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AwaitInstancesTest {
    @Test
    void countsInstanceThatPolicyExcludesButNoneWithWeightZero() {
        try (Rollcall rollcall = Rollcall.builder()
                .registry("static:users=127.0.0.1:1?env=prod,127.0.0.1:2?env=staging,127.0.0.1:3?env=prod&weight=0")
                .defaultPolicy(policy -> policy.require(Subset.env("prod")))
                .build()) {
            DiscoveredService users = rollcall.service("users");

            assertThat(users.awaitInstances(2, Duration.ofMinutes(1)).instances())
                    .hasSize(3);
            assertThatExceptionOfType(RegistryException.class)
                    .isThrownBy(() -> users.awaitInstances(3, Duration.ofMillis(1)))
                    .withMessageContaining("2 of 3 instances")
                    .withMessageContaining("weight above 0");
        }
    }
}
