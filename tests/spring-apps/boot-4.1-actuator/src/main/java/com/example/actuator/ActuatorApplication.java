package com.example.actuator;

import io.micrometer.observation.ObservationRegistry;
import java.net.URI;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Each balanced client has the same HTTP library and observations as its direct counterpart. */
@SpringBootApplication
@EnableFeignClients
public class ActuatorApplication {
    public static void main(String[] args) {
        SpringApplication.run(ActuatorApplication.class, args);
    }

    @Bean
    @LoadBalanced
    RestTemplate balancedRestTemplate(ObservationRegistry observations) {
        return createObservedTemplate(observations);
    }

    /** Spring Boot provides no RestTemplateBuilder in a reactive application. */
    static RestTemplate createObservedTemplate(ObservationRegistry observations) {
        RestTemplate template = new RestTemplate();
        template.setObservationRegistry(observations);
        return template;
    }

    @Bean(defaultCandidate = false)
    @LoadBalanced
    WebClient.Builder balancedWebClient(WebClient.Builder builder) {
        return builder;
    }

    @FeignClient("balanced")
    interface BalancedFeign {
        @GetMapping
        String get(URI url);
    }

    @FeignClient(name = "direct", url = "${instance-url}")
    interface DirectFeign {
        @GetMapping
        String get(URI url);
    }
}
