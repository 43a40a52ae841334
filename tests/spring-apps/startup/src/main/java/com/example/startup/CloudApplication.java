package com.example.startup;

import org.jspecify.annotations.NullMarked;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Calls the user service with Spring Cloud's load-balanced client. */
@NullMarked
@SpringBootApplication
@RestController
public class CloudApplication {
    private final RestClient client;

    CloudApplication(@LoadBalanced RestClient.Builder builder) {
        client = builder.baseUrl("http://user-service").build();
    }

    public static void main(String[] args) {
        SpringApplication.run(CloudApplication.class, args);
    }

    @GetMapping("/orders/7")
    String getOrder() {
        return "an order of " + client.get().uri("/users/42").retrieve().body(String.class);
    }

    @Bean
    @LoadBalanced
    static RestClient.Builder balancedBuilder(RestClientBuilderConfigurer configurer) {
        return configurer.configure(RestClient.builder());
    }

    /** Eureka's client must not use the load-balanced builder to reach the registry. */
    @Bean
    @Primary
    static RestClient.Builder plainBuilder(RestClientBuilderConfigurer configurer) {
        return configurer.configure(RestClient.builder());
    }
}
