package com.example.orders.cloud;

import java.net.URI;
import java.util.List;
import java.util.Set;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@RestController
class CloudController {
    private final DiscoveryClient discovery;
    private final RestClient users;
    private final LoadBalancerClientFactory balancers;

    CloudController(
            DiscoveryClient discovery, @LoadBalanced RestClient.Builder balanced, LoadBalancerClientFactory balancers) {
        this.balancers = balancers;
        this.discovery = discovery;
        this.users = balanced.baseUrl("http://user-service").build();
    }

    @GetMapping("/instances/{service}")
    List<URI> instances(@PathVariable String service) {
        return discovery.getInstances(service).stream()
                .map(ServiceInstance::getUri)
                .toList();
    }

    @GetMapping("/child-contexts")
    Set<String> childContexts() {
        return balancers.getContextNames();
    }

    @GetMapping("/cloud-orders/{user}")
    String order(@PathVariable String user) {
        return "an order of "
                + users.get().uri("/users/{user}", user).retrieve().body(String.class);
    }
}
