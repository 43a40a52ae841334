package io.rollcall.benchmarks.peers;

import io.rollcall.benchmarks.pick.Fleet;
import io.smallrye.stork.api.LoadBalancer;
import io.smallrye.stork.api.ServiceInstance;
import io.smallrye.stork.impl.DefaultServiceInstance;
import io.smallrye.stork.loadbalancer.leastresponsetime.LeastResponseTimeConfiguration;
import io.smallrye.stork.loadbalancer.leastresponsetime.LeastResponseTimeLoadBalancer;
import io.smallrye.stork.loadbalancer.poweroftwochoices.PowerOfTwoChoicesConfiguration;
import io.smallrye.stork.loadbalancer.poweroftwochoices.PowerOfTwoChoicesLoadBalancerProvider;
import io.smallrye.stork.loadbalancer.random.RandomConfiguration;
import io.smallrye.stork.loadbalancer.random.RandomLoadBalancerProvider;
import java.util.List;
import java.util.stream.IntStream;

/** The adapter for SmallRye Stork. If a strategy counts calls in flight, each pick also completes its call. */
final class StorkPeer {
    private StorkPeer() {}

    @SuppressWarnings("NullAway") // The provider does not use the service discovery.
    static Peer random(int n) {
        return pick(new RandomLoadBalancerProvider().createLoadBalancer(new RandomConfiguration(), null), n);
    }

    @SuppressWarnings("NullAway") // The provider does not use the service discovery.
    static Peer powerOfTwoChoices(int n) {
        return call(
                new PowerOfTwoChoicesLoadBalancerProvider()
                        .createLoadBalancer(new PowerOfTwoChoicesConfiguration(), null),
                n);
    }

    static Peer leastResponseTime(int n) {
        return call(new LeastResponseTimeLoadBalancer(new LeastResponseTimeConfiguration()), n);
    }

    static Peer pick(LoadBalancer balancer, int n) {
        List<ServiceInstance> instances = instances(n);
        return () -> balancer.selectServiceInstance(instances);
    }

    @SuppressWarnings("NullAway") // Stork represents success as a null failure.
    private static Peer call(LoadBalancer balancer, int n) {
        List<ServiceInstance> instances = instances(n);
        return () -> {
            ServiceInstance instance = balancer.selectServiceInstance(instances);
            if (instance.gatherStatistics()) {
                instance.recordStart(true);
                instance.recordReply();
                instance.recordEnd(null);
            }
            return instance;
        };
    }

    private static List<ServiceInstance> instances(int n) {
        return IntStream.range(0, n)
                .<ServiceInstance>mapToObj(i -> new DefaultServiceInstance(i, Fleet.host(i), 8080, false))
                .toList();
    }
}
