package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.upstream.Upstream;
import io.rollcall.spring.http.RollcallBalanced;
import io.rollcall.spring.test.AutoConfigureMockRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Checks that a Spring Boot 3 application survives a registry outage and calls services with any HTTP library. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "spring.application.name=order-service",
            "spring.cloud.discovery.client.simple.instances.fixed[0].uri=http://127.0.0.1:7001",
            "rollcall.drain-dely=0s"
        })
@AutoConfigureMockRegistry
@ExtendWith(OutputCaptureExtension.class)
class RegistryOutageTest {
    @Test
    void applicationKeepsWorkingDuringOutage(
            @Autowired MockRegistry registry,
            @Autowired DiscoveryClient discovery,
            @Autowired HealthEndpoint health,
            @Autowired @RollcallBalanced RestClient.Builder client,
            CapturedOutput output) {
        RestClient users =
                client.requestFactory(new SimpleClientHttpRequestFactory()).build();
        try (Upstream upstream = registry.upstream("user-service").start()) {
            users.get().uri("http://user-service/").retrieve().toBodilessEntity();
            assertThat(discovery.getServices()).contains("user-service");
            assertThat(discovery.getInstances("user-service")).hasSize(1);

            registry.stop();

            assertThat(health.health().getStatus()).isEqualTo(Status.UP);
            assertThat(discovery.getServices()).contains("user-service");
            assertThat(discovery.getInstances("user-service")).hasSize(1);
            assertThat(discovery.getInstances("fixed")).hasSize(1);
            users.get().uri("http://user-service/").retrieve().toBodilessEntity();
            assertThat(upstream.requests()).isEqualTo(2);
            registry.restart();
        }
        assertThat(output).contains("did you mean rollcall.drain-delay?");
    }
}
