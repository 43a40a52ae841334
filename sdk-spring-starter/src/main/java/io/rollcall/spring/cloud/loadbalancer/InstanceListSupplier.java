package io.rollcall.spring.cloud.loadbalancer;

import io.rollcall.Rollcall;
import io.rollcall.registry.RegistryException;
import io.rollcall.spring.internal.call.BalancedInstance;
import io.rollcall.spring.internal.call.BalancedService;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.publisher.Flux;

/**
 * The instances of a service that accept traffic, for the application's own load balancers. Each list is from the
 * current snapshot; Spring Cloud's list could be 35 s old. Threadsafe; no subscriber's thread waits for the registry.
 */
class InstanceListSupplier implements ServiceInstanceListSupplier {
    private final Rollcall rollcall;
    private final String service;

    InstanceListSupplier(Rollcall rollcall, String service) {
        this.rollcall = rollcall;
        this.service = service;
    }

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return Flux.defer(() -> BalancedService.ready(rollcall.service(service))
                .map(known -> BalancedInstance.accepting(known, BalancedInstance::new))
                .onErrorReturn(RegistryException.class, List.of()));
    }
}
