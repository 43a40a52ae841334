package io.rollcall.benchmarks.pick;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Creates the instances and requests for the pick benchmarks, so that all strategies and libraries get the same input.
 */
public final class Fleet {
    public static final String SERVICE = "user-service";

    private static final int REQUESTS = 1_024;

    private Fleet() {}

    /** Returns {@code n} instances with equal weights. */
    public static List<ServiceInstance> withEqualWeights(int n) {
        return IntStream.range(0, n).mapToObj(i -> instance(i, 100)).toList();
    }

    /** Returns {@code n} instances whose weights cycle through 10, 20, … 100. */
    public static List<ServiceInstance> weighted(int n) {
        return IntStream.range(0, n).mapToObj(i -> instance(i, weight(i))).toList();
    }

    /**
     * Returns one load balancer per service, for a total of {@code n} instances with {@code perService} instances in
     * each service.
     */
    public static List<LoadBalancer> balancers(int n, int perService) {
        List<LoadBalancer> balancers = new ArrayList<>();
        for (int i = 0; i < n / perService; i++) {
            LoadBalancer balancer = LoadBalancer.of(SERVICE);
            balancer.update(withEqualWeights(perService));
            balancers.add(balancer);
        }
        return balancers;
    }

    public static int weight(int i) {
        return 10 + i % 10 * 10;
    }

    public static String host(int i) {
        return "10.0." + i / 250 + "." + (i % 250 + 1);
    }

    /** Returns requests with distinct hash keys. The number of requests is a power of two. */
    public static RequestContext[] keyedRequests() {
        return IntStream.range(0, REQUESTS)
                .mapToObj(i -> RequestContext.keyed("user-" + i))
                .toArray(RequestContext[]::new);
    }

    private static ServiceInstance instance(int i, int weight) {
        return ServiceInstance.named(SERVICE)
                .id("u-" + i)
                .host(host(i))
                .port(8080)
                .version(i % 10 == 0 ? "2.0.0" : "1.4.0")
                .zone("zone-" + i % 3)
                .weight(weight)
                .build();
    }
}
