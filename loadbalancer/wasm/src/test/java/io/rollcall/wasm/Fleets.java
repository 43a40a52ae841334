package io.rollcall.wasm;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** Creates instances {@code u-0}, {@code u-1}, … and load balancers with a fixed seed. */
final class Fleets {
    private Fleets() {}

    static List<ServiceInstance> of(int size) {
        return of(size, (i, instance) -> {});
    }

    static List<ServiceInstance> of(int size, BiConsumer<Integer, ServiceInstance.Builder> details) {
        return IntStream.range(0, size)
                .mapToObj(i -> {
                    ServiceInstance.Builder instance = ServiceInstance.named("user-service")
                            .id("u-" + i)
                            .host("10.0.0.1")
                            .port(8_000 + i);
                    details.accept(i, instance);
                    return instance.build();
                })
                .toList();
    }

    static LoadBalancer balancer(Strategy strategy, List<ServiceInstance> instances) {
        LoadBalancer balancer = LoadBalancer.builder("user-service")
                .policy(ServicePolicy.builder().strategy(strategy).build())
                .randomness(Randomness.seeded(7))
                .build();
        balancer.update(instances);
        return balancer;
    }
}
