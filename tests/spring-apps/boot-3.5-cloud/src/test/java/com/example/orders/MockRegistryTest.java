package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.upstream.Upstream;
import io.rollcall.spring.http.RollcallBalanced;
import io.rollcall.spring.test.AutoConfigureMockRegistry;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.web.client.RestClient;

/** Tests the mock registry with the Spring Boot 3 starter. */
@SpringBootTest("spring.application.name=order-service")
@AutoConfigureMockRegistry
class MockRegistryTest {
    @Test
    void balancedClientsFindItsInstances(
            @Autowired MockRegistry registry, @Autowired @RollcallBalanced RestClient.Builder client) {
        try (Upstream users = registry.upstream("user-service").start()) {
            client.build().get().uri("http://user-service/").retrieve().toBodilessEntity();

            assertThat(users.requests()).isOne();
        }
    }
}
