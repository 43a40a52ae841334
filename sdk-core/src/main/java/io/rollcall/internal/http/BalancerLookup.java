package io.rollcall.internal.http;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.registry.RegistryException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Finds the balancers of services. Threadsafe. */
public interface BalancerLookup {

    /** The balancer of {@code service}, whose instances may not be known yet. Never blocks. */
    LoadBalancer find(String service);

    /** Returns the policy of {@code service}, without starting to watch it. */
    default ServicePolicy policy(String service) {
        return find(service).policy();
    }

    /**
     * The balancer of {@code service} once its instances are known.
     *
     * @param end makes what ends the wait when it completes; only called if there is a wait
     * @throws RegistryException if nothing is known of the service
     */
    default LoadBalancer await(String service, Supplier<CompletableFuture<?>> end) {
        return find(service);
    }
}
