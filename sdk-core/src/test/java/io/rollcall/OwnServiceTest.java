package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.InstancesPerCaller;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.testing.LongTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the effect of {@link RollcallBuilder#ownService}. */
class OwnServiceTest {
    private static final List<ServiceInstance> FLEET = instances("orders", 20);
    private static final List<ServiceInstance> USERS = instances("users", 20);

    @Test
    void spreadsSubsetsEvenlyOverInstancesOfCallingService() {
        ServicePolicy policy = IntStream.range(0, FLEET.size())
                .mapToObj(i -> policyOf("orders-" + i))
                .filter(candidate ->
                        !idsChosenBy(standaloneBalancer(candidate)).equals(idsChosenBy(fleetAwareBalancer(candidate))))
                .findFirst()
                .orElseThrow();
        try (MockRegistry registry = MockRegistry.start();
                Rollcall fleet = LongTimeouts.builder(registry.uri())
                        .drainDelay(Duration.ZERO)
                        .build();
                Rollcall caller = LongTimeouts.builder(registry.uri())
                        .ownService("orders")
                        .service("users", policy)
                        .build()) {
            FLEET.forEach(fleet::register);
            USERS.forEach(fleet::register);
            DiscoveredService users = caller.service("users");
            users.awaitInstances(USERS.size(), AWAIT_TIMEOUT);
            caller.service("orders").awaitInstances(FLEET.size(), AWAIT_TIMEOUT);

            await().untilAsserted(() -> assertThat(IntStream.range(0, 300)
                            .mapToObj(i -> users.choose().id())
                            .collect(Collectors.toSet()))
                    .isEqualTo(idsChosenBy(fleetAwareBalancer(policy))));
        }
    }

    private static ServicePolicy policyOf(String caller) {
        return ServicePolicy.builder()
                .instancesPerCaller(InstancesPerCaller.of(3, caller))
                .build();
    }

    private static LoadBalancer standaloneBalancer(ServicePolicy policy) {
        LoadBalancer balancer = LoadBalancer.builder("users")
                .randomness(Randomness.seeded(1))
                .policy(policy)
                .build();
        balancer.update(USERS);
        return balancer;
    }

    private static LoadBalancer fleetAwareBalancer(ServicePolicy policy) {
        LoadBalancer balancer = standaloneBalancer(policy);
        balancer.setCallers(FLEET);
        return balancer;
    }

    private static Set<String> idsChosenBy(LoadBalancer balancer) {
        return IntStream.range(0, 300).mapToObj(i -> balancer.choose().id()).collect(Collectors.toSet());
    }

    private static List<ServiceInstance> instances(String service, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> ServiceInstance.named(service)
                        .id(service + "-" + i)
                        .host("127.0.0.1")
                        .port(1_000 + i)
                        .build())
                .toList();
    }
}
