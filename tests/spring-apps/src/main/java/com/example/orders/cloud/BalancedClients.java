package com.example.orders.cloud;

import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestClient;

@Configuration(proxyBeanMethods = false)
class BalancedClients {

    /** The builder is not a default candidate, because Eureka's client would use it for its own calls. */
    @Bean(defaultCandidate = false)
    @LoadBalanced
    RestClient.Builder balancedClient() {
        return RestClient.builder();
    }
}
