package com.example;

import java.net.URI;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** A test endpoint that returns the instances that Spring Cloud Netflix discovers. */
@RestController
class FoundInstances {
    private final DiscoveryClient discovery;

    FoundInstances(DiscoveryClient discovery) {
        this.discovery = discovery;
    }

    @GetMapping("/found/{service}")
    List<URI> findInstances(@PathVariable String service) {
        return discovery.getInstances(service).stream()
                .map(ServiceInstance::getUri)
                .toList();
    }
}
