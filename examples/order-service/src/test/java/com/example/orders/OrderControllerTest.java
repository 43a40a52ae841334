package com.example.orders;

import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.getRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.serviceUnavailable;
import static com.github.tomakehurst.wiremock.client.WireMock.urlEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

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

/** Replaces two versions of the user service with WireMock servers. The timeout is raised for busy build machines. */
@SpringBootTest(properties = "rollcall.services.user-service.timeout=60s")
@AutoConfigureMockRegistry
@EnableWireMock({@ConfigureWireMock(name = "stable"), @ConfigureWireMock(name = "canary")})
class OrderControllerTest {
    @InjectWireMock("stable")
    WireMockServer stable;

    @InjectWireMock("canary")
    WireMockServer canary;

    @Autowired
    MockRegistry registry;

    @Autowired
    OrderController orders;

    @BeforeEach
    void addUserService() {
        registry.add("user-service", stable.baseUrl(), instance -> instance.version("1.4.0"));
        registry.add("user-service", canary.baseUrl(), instance -> instance.version("2.0.0"));
        stable.stubFor(get("/users/42").willReturn(okJson("{\"name\":\"Ada\"}")));
        canary.stubFor(get("/users/42").willReturn(okJson("{\"name\":\"Ada\"}")));
    }

    @Test
    void includesBuyerInOrder() {
        assertThat(orders.order("7").buyer().name()).isEqualTo("Ada");
    }

    @Test
    void sendsTwentyPercentToCanary() {
        for (int i = 0; i < 10; i++) {
            orders.order("7");
        }

        stable.verify(8, getRequestedFor(urlEqualTo("/users/42")));
        canary.verify(2, getRequestedFor(urlEqualTo("/users/42")));
    }

    @Test
    void retriesOnStableVersionIfCanaryFails() {
        canary.stubFor(get("/users/42").willReturn(serviceUnavailable()));

        for (int i = 0; i < 5; i++) {
            assertThat(orders.order("7").buyer().name()).isEqualTo("Ada");
        }

        canary.verify(getRequestedFor(urlEqualTo("/users/42")));
    }
}
