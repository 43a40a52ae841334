package io.rollcall.spring.cloud.loadbalancer.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.spring.testing.Fleet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests calls to a service whose instances come from a custom supplier. */
@ExtendWith(BalancedApps.Resolver.class)
class OwnSupplierTest {
    static final String SERVICE = "users-by-colour";

    private final BalancedApps apps;

    OwnSupplierTest(BalancedApps apps) {
        this.apps = apps;
    }

    /**
     * Fault: An application supplies its own instance list, for example by tenant, and a new load balancer ignores that
     * list.
     */
    @Test
    void onlyListedInstancesAreCalled() throws Exception {
        try (Fleet fleet = Fleet.start(apps.registry(), SERVICE, "1.0.0", "2.0.0", "1.0.0")) {
            for (ClientKind kind : ClientKind.values()) {
                for (int i = 0; i < 6; i++) {
                    assertThat(apps.client(kind).get(SERVICE)).as("%s", kind).isEqualTo(new Reply(200, "u-2"));
                }
            }
            assertThat(fleet.requests()).isEqualTo(6 * ClientKind.values().length);
        }
    }
}
