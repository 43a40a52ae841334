package com.example.orders;

import static com.github.tomakehurst.wiremock.client.WireMock.*;
import static org.assertj.core.api.Assertions.*;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.http.Fault;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.test.AutoConfigureMockRegistry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.web.client.ResourceAccessException;
import org.wiremock.spring.ConfigureWireMock;
import org.wiremock.spring.EnableWireMock;
import org.wiremock.spring.InjectWireMock;

@SpringBootTest(properties = "rollcall.defaults.strategy=round-robin")
@AutoConfigureMockRegistry
@EnableWireMock({
        @ConfigureWireMock(name = "broken"), @ConfigureWireMock(name = "healthy")})
class FailoverTest {
    @InjectWireMock("broken") WireMockServer broken;
    @InjectWireMock("healthy") WireMockServer healthy;
    @Autowired MockRegistry registry;
    @Autowired Orders orders;

    @BeforeEach
    void addInstances() {
        for (String service : new String[] {"user-service", "stock-service"}) {
            registry.add(service, broken.baseUrl());
            registry.add(service, healthy.baseUrl());
        }
        broken.stubFor(
                any(anyUrl()).willReturn(aResponse().withFault(Fault.EMPTY_RESPONSE)));
        healthy.stubFor(any(anyUrl()).willReturn(ok("Ada")));
    }

    @Test
    void retriesGet() {
        assertThat(orders.buyer("42")).isEqualTo("Ada");
        assertThat(orders.buyer("42")).isEqualTo("Ada");

        broken.verify(moreThanOrExactly(1), getRequestedFor(anyUrl()));
        healthy.verify(2, getRequestedFor(anyUrl()));
    }

    @Test
    void doesNotRetryPost() {
        assertThatExceptionOfType(ResourceAccessException.class).isThrownBy(() -> {
            orders.reserve("kettle");
            orders.reserve("teapot");
        });

        broken.verify(1, postRequestedFor(anyUrl()));
        String failedItem =
                broken.getAllServeEvents().get(0).getRequest().getBodyAsString();
        healthy.verify(0,
                postRequestedFor(anyUrl()).withRequestBody(equalTo(failedItem)));
    }
}
