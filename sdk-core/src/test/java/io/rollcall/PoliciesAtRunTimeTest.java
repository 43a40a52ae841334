package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.mock.MockRegistry;
import io.rollcall.testing.LongTimeouts;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests policies that change while services are being watched. */
class PoliciesAtRunTimeTest {
    private final MockRegistry registry = MockRegistry.start();
    private final Rollcall rollcall = builder()
            .service("users", policy -> policy.strategy("random"))
            .service("orders", policy -> policy.strategy("random"))
            .build();

    @AfterEach
    void close() {
        rollcall.close();
        registry.close();
    }

    @Test
    void appliesNewPoliciesToCurrentAndFutureServices() {
        DiscoveredService users = rollcall.service("users");

        ServicePolicy prod = ServicePolicy.builder().require(Subset.env("prod")).build();
        rollcall.setPolicies(new ServicePolicies(
                prod, Map.of("users", prod.toBuilder().strategy("round-robin").build())));

        assertThat(users.policy().strategy().name()).isEqualTo("round-robin");
        assertThat(users.policy().required()).hasToString("[env prod]");
        assertThat(rollcall.service("orders").policy().strategy().name()).isEqualTo("least-request");
        assertThat(rollcall.service("others").policy().required()).hasToString("[env prod]");
    }

    @Test
    void keepsSpellingsApartIfRegistryIsCaseSensitive() {
        assertThat(rollcall.service("USERS").policy()).isEqualTo(ServicePolicy.defaults());
        assertThat(rollcall.service("users").policy().strategy().name()).isEqualTo("random");
    }

    @Test
    void doesNotReapplyEqualPolicy() {
        DiscoveredService users = rollcall.service("users");
        ServicePolicy customPolicy =
                ServicePolicy.builder().strategy("round-robin").build();
        users.setPolicy(customPolicy);

        ServicePolicy unchangedPolicy =
                ServicePolicy.builder().strategy("random").build();
        rollcall.setPolicies(ServicePolicies.defaults().with(Map.of("users", unchangedPolicy)));

        assertThat(users.policy()).isSameAs(customPolicy);
    }

    @Test
    void listsWatchedServices() {
        assertThat(rollcall.watchedServices()).isEmpty();

        rollcall.service("users");
        rollcall.service("orders");

        assertThat(rollcall.watchedServices()).containsExactly("orders", "users");
    }

    private RollcallBuilder builder() {
        return LongTimeouts.builder(registry.uri()).closeOnShutdown(false);
    }
}
