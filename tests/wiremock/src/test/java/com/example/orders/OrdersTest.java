package com.example.orders;

import static com.github.tomakehurst.wiremock.client.WireMock.*;
import static org.assertj.core.api.Assertions.*;

import com.github.tomakehurst.wiremock.WireMockServer;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.test.AutoConfigureMockRegistry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.wiremock.spring.ConfigureWireMock;
import org.wiremock.spring.EnableWireMock;
import org.wiremock.spring.InjectWireMock;

@SpringBootTest
@AutoConfigureMockRegistry
@EnableWireMock({@ConfigureWireMock(name = "users"), @ConfigureWireMock(name = "stock")})
class OrdersTest {
    @InjectWireMock("users") WireMockServer users;
    @InjectWireMock("stock") WireMockServer stock;
    @Autowired MockRegistry registry;
    @Autowired Orders orders;

    @BeforeEach
    void addInstances() {
        registry.add("user-service", users.baseUrl());
        registry.add("stock-service", stock.baseUrl());
    }

    @Test
    void readsBuyer() {
        users.stubFor(get("/users/42").willReturn(ok("Ada")));

        assertThat(orders.buyer("42")).isEqualTo("Ada");
    }

    @Test
    void reservesItem() {
        stock.stubFor(post("/reservations").willReturn(created()));

        orders.reserve("kettle");

        stock.verify(1, postRequestedFor(urlEqualTo("/reservations"))
                .withRequestBody(equalTo("kettle")));
    }
}
