package com.example.caller;

import io.rollcall.Rollcall;
import io.rollcall.spring.http.RollcallBalanced;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** The profile chooses the load balancer. With both, Spring Boot configures and observes the client. */
@SpringBootApplication
public class CallerApplication {
    public static void main(String[] args) {
        SpringApplication.run(CallerApplication.class, args);
    }

    /** @param javaClient the client over the API of the JDK's client */
    record Clients(RestClient restClient, RestClient javaClient) {}

    @Configuration
    @Profile("rollcall")
    static class WithRollcall {
        @Bean
        Clients clients(@RollcallBalanced RestClient.Builder builder, RestClient.Builder plain, Rollcall rollcall) {
            plain.requestFactory(new JdkClientHttpRequestFactory(rollcall.javaHttpClient()));
            return new Clients(builder.build(), plain.build());
        }
    }

    @Configuration
    @Profile("spring-cloud")
    static class WithSpringCloud {
        @Bean
        @LoadBalanced
        RestClient.Builder balancedBuilder(RestClientBuilderConfigurer configurer) {
            return configurer.configure(RestClient.builder());
        }

        @Bean
        Clients clients(@LoadBalanced RestClient.Builder builder) {
            RestClient client = builder.build();
            return new Clients(client, client);
        }
    }
}
