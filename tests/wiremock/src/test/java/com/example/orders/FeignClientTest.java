package com.example.orders;

import static com.github.tomakehurst.wiremock.client.WireMock.*;
import static org.assertj.core.api.Assertions.*;

import com.github.tomakehurst.wiremock.WireMockServer;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.test.AutoConfigureMockRegistry;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.wiremock.spring.EnableWireMock;
import org.wiremock.spring.InjectWireMock;

@SpringBootTest
@AutoConfigureMockRegistry
@EnableWireMock
class FeignClientTest {
    @InjectWireMock WireMockServer stub;
    @Autowired MockRegistry registry;
    @Autowired Users users;

    @Test
    void readsUser() {
        registry.add("user-service", stub.baseUrl());
        stub.stubFor(get("/users/42").willReturn(ok("Ada")));

        assertThat(users.name("42")).isEqualTo("Ada");
    }

    // In a real project, the client and @EnableFeignClients are part of the application.
    @FeignClient("user-service")
    interface Users {
        @GetMapping("/users/{id}")
        String name(@PathVariable("id") String id);
    }

    @TestConfiguration
    @EnableFeignClients(clients = Users.class)
    static class Clients {}
}
