package com.example.orders;

import static com.github.tomakehurst.wiremock.client.WireMock.*;

import com.github.tomakehurst.wiremock.WireMockServer;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.test.AutoConfigureMockRegistry;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.wiremock.spring.ConfigureWireMock;
import org.wiremock.spring.EnableWireMock;
import org.wiremock.spring.InjectWireMock;

@SpringBootTest(properties = {
    "rollcall.services.user-service.routes[0].split[0].weight=90",
    "rollcall.services.user-service.routes[0].split[0].to.version=1.x",
    "rollcall.services.user-service.routes[0].split[1].weight=10",
    "rollcall.services.user-service.routes[0].split[1].to.version=2.x"
})
@AutoConfigureMockRegistry
@EnableWireMock({
        @ConfigureWireMock(name = "stable"), @ConfigureWireMock(name = "canary")})
class CanaryTest {
    @InjectWireMock("stable") WireMockServer stable;
    @InjectWireMock("canary") WireMockServer canary;
    @Autowired MockRegistry registry;
    @Autowired Orders orders;

    @Test
    void sendsTenPercentToVersionTwo() {
        registry.add("user-service", stable.baseUrl(), stub -> stub.version("1.4.0"));
        registry.add("user-service", canary.baseUrl(), stub -> stub.version("2.0.0"));
        stable.stubFor(get("/users/42").willReturn(ok("Ada")));
        canary.stubFor(get("/users/42").willReturn(ok("Ada")));

        for (int i = 0; i < 20; i++) {
            orders.buyer("42");
        }

        stable.verify(18, getRequestedFor(urlEqualTo("/users/42")));
        canary.verify(2, getRequestedFor(urlEqualTo("/users/42")));
    }
}
