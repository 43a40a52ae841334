package com.example.gateway;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** The builders are not default candidates, because Eureka's client would use them for its own calls. */
@SpringBootApplication
@EnableFeignClients
public class GatewayApplication {
    public static void main(String[] args) {
        SpringApplication.run(GatewayApplication.class, args);
    }

    /** Over the JDK's client, as in an application without further libraries. */
    @Bean(defaultCandidate = false)
    @LoadBalanced
    RestClient.Builder balancedRestClient() {
        return RestClient.builder().requestFactory(new JdkClientHttpRequestFactory());
    }

    @Bean(defaultCandidate = false)
    @LoadBalanced
    WebClient.Builder balancedWebClient() {
        return WebClient.builder();
    }
}
