package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.LongTimeouts;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class OwnEnvsTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.builder()
            .ttl(Duration.ofSeconds(2))
            .heartbeat(Duration.ofMillis(500))
            .selfPreservation(Duration.ZERO)
            .start();

    @AutoClose
    private final Rollcall rollcall =
            LongTimeouts.builder(registry.uri()).drainDelay(Duration.ZERO).build();

    @Test
    void callsFollowTheEnvsOfTheRegistrations() {
        DiscoveredService users = addUsers("prod", "staging", "dev");
        assertThat(reachableIds(users)).containsExactlyInAnyOrder("prod-0", "staging-1", "dev-2");

        Registration shop = register(9000, "staging");
        assertThat(reachableIds(users)).containsExactly("staging-1");

        shop.update(instance -> instance.env("prod"));
        assertThat(reachableIds(users)).containsExactly("prod-0");

        Registration sidecar = register(9001, "dev");
        assertThat(reachableIds(users)).containsExactlyInAnyOrder("prod-0", "dev-2");

        sidecar.close();
        await().untilAsserted(() -> assertThat(reachableIds(users)).containsExactly("prod-0"));
        shop.close();
        assertThat(reachableIds(users)).containsExactly("prod-0");
        assertThat(users.instances()).hasSize(3);
    }

    @Test
    void retainsOwnEnvAfterMassExpiryWhileAnotherEnvStaysListed() {
        register(9000, "prod");
        DiscoveredService users = addUsers("staging", "staging", "staging");
        // The leases expire in real time, because the registry reports a jump of its clock as a removal.
        await().until(() -> {
            for (int i = 0; i < 2; i++) {
                registry.register(RegistrationRequest.of("users", "127.0.0.1", 8100 + i)
                        .id("prod-" + i)
                        .env("prod")
                        .build());
            }
            return users.instances().size() == 5;
        });

        await().untilAsserted(() ->
                assertThat(users.snapshot().unconfirmed().retained()).containsExactlyInAnyOrder("prod-0", "prod-1"));
        assertThat(reachableIds(users)).containsExactlyInAnyOrder("prod-0", "prod-1");
    }

    private DiscoveredService addUsers(String... envs) {
        for (int i = 0; i < envs.length; i++) {
            String env = envs[i];
            String id = env + "-" + i;
            registry.add(
                    "users",
                    "http://127.0.0.1:" + (8000 + i),
                    instance -> instance.id(id).metadata("env", env));
        }
        DiscoveredService users = rollcall.service("users");
        users.awaitInstances(envs.length, AWAIT_TIMEOUT);
        return users;
    }

    private Registration register(int port, String env) {
        return rollcall.register(ServiceInstance.named("shop")
                .host("127.0.0.1")
                .port(port)
                .env(env)
                .build());
    }

    private static List<String> reachableIds(DiscoveredService service) {
        return service.eligibleInstances(RequestContext.empty()).stream()
                .map(ServiceInstance::id)
                .toList();
    }
}
