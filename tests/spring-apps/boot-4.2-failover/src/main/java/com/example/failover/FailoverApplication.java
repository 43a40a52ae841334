package com.example.failover;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

@SpringBootApplication
@SuppressWarnings("removal") // Applications still use RestTemplate.
public class FailoverApplication {
    public static void main(String[] args) {
        SpringApplication.run(FailoverApplication.class, args);
    }

    @Bean
    @LoadBalanced
    RestClient.Builder balancedRestClient() {
        return RestClient.builder();
    }

    @Bean
    @LoadBalanced
    RestTemplate balancedRestTemplate() {
        return new RestTemplate(new JdkClientHttpRequestFactory());
    }

    @Bean
    @LoadBalanced
    WebClient.Builder balancedWebClient() {
        return WebClient.builder();
    }
}
