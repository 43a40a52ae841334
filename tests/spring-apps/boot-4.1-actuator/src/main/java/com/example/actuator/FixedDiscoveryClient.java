package com.example.actuator;

import java.net.URI;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.stereotype.Component;
import reactor.core.publisher.Flux;

/** Gives Spring Cloud LoadBalancer the cheapest possible discovery, with one fixed instance for every service. */
@Component
@ConditionalOnBooleanProperty(name = "rollcall.enabled", havingValue = false)
class FixedDiscoveryClient implements ReactiveDiscoveryClient {
    private final URI url;

    FixedDiscoveryClient(@Value("${instance-url}") URI url) {
        this.url = url;
    }

    @Override
    public String description() {
        return "fixed instance";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String service) {
        return Flux.just(new DefaultServiceInstance("1", service, url.getHost(), url.getPort(), false));
    }

    @Override
    public Flux<String> getServices() {
        return Flux.empty();
    }
}
