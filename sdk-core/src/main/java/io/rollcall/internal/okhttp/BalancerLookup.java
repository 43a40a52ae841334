package io.rollcall.internal.okhttp;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.registry.RegistryException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Finds the load balancer of a service. Implementations are thread-safe. */
public interface BalancerLookup {

    /** Returns the load balancer of {@code service} without blocking. Its instances may not be known yet. */
    LoadBalancer find(String service);

    /** Returns the policy of {@code service} without starting to watch the service. */
    default ServicePolicy policy(String service) {
        return find(service).policy();
    }

    /**
     * Waits until the instances of {@code service} are known, and returns its load balancer.
     *
     * @param stopSignal supplies a future whose completion aborts the wait; called only if waiting is necessary
     * @throws RegistryException if the instances cannot be looked up
     */
    default LoadBalancer await(String service, Supplier<CompletableFuture<?>> stopSignal) {
        return find(service);
    }
}
