package io.rollcall.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewestTest {
    private final ServiceInstance oldInstance =
            Fleet.instance("old").registeredAt(1).build();
    private final ServiceInstance newInstance =
            Fleet.instance("young").registeredAt(3).build();
    private final ServiceInstance middleInstance =
            Fleet.instance("middle").registeredAt(2).build();

    @Test
    void picksNewestInstanceWhenConfiguredByName() {
        ServicePolicy policy = ServicePolicy.builder().strategy("newest").build();
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .randomness(Randomness.seeded(1))
                .policy(policy)
                .build();

        balancer.update(List.of(oldInstance, newInstance, middleInstance));
        assertThat(balancer.choose()).isEqualTo(newInstance);
        balancer.update(List.of(oldInstance, middleInstance));
        assertThat(balancer.choose()).isEqualTo(middleInstance);
    }

    @Test
    void isListedWithBuiltInStrategies() {
        assertThat(Strategies.names()).contains("newest", "peak-ewma");
        assertThat(Strategies.named("newest")).isInstanceOf(Newest.class);
    }
}
