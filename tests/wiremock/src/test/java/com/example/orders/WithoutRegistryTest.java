package com.example.orders;

import static com.github.tomakehurst.wiremock.client.WireMock.*;
import static org.assertj.core.api.Assertions.*;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.wiremock.spring.EnableWireMock;

@SpringBootTest(properties =
        "rollcall.registry=static:user-service=127.0.0.1:${wiremock.server.port}")
@EnableWireMock
class WithoutRegistryTest {
    @Autowired Orders orders;

    @Test
    void readsBuyer() {
        stubFor(get("/users/42").willReturn(ok("Ada")));

        assertThat(orders.buyer("42")).isEqualTo("Ada");
    }
}
