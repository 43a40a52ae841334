package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.client.match.MockRestRequestMatchers.requestTo;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withSuccess;

import io.rollcall.Rollcall;
import io.rollcall.spring.http.RollcallBalanced;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.autoconfigure.web.client.AutoConfigureMockRestServiceServer;
import org.springframework.boot.test.autoconfigure.web.client.RestClientTest;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.http.MediaType;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.client.MockRestServiceServer;
import org.springframework.web.client.RestClient;

/** Checks Spring Boot 3's support for testing an application without its downstream services or a registry. */
class MockedClientsTest {
    static class Client {
        private final RestClient http;

        Client(@RollcallBalanced RestClient.Builder builder) {
            http = builder.baseUrl("http://user-service").build();
        }
    }

    @Nested
    @RestClientTest
    @Import(Client.class)
    class WithRestClientSlice {
        @Test
        void mockServerSeesServiceName(@Autowired Client client, @Autowired MockRestServiceServer server) {
            assertMockServerSeesServiceName(client, server);
        }
    }

    @Nested
    @SpringBootTest(
            classes = Client.class,
            properties = {
                "spring.application.name=order-service",
                "rollcall.registry=http://127.0.0.1:9",
                "spring.cloud.gateway.server.webmvc.enabled=false" // Its RestClient would be mocked too.
            })
    @EnableAutoConfiguration
    @AutoConfigureMockRestServiceServer
    class WithFullApplication {
        @Test
        void mockServerSeesServiceName(@Autowired Client client, @Autowired MockRestServiceServer server) {
            assertMockServerSeesServiceName(client, server);
        }
    }

    @Nested
    @SpringBootTest(
            classes = Client.class,
            properties = {
                "spring.application.name=order-service",
                "rollcall.instance.port=8080", // Required for registration.
                "spring.cloud.gateway.server.webmvc.enabled=false"
            })
    @EnableAutoConfiguration
    @AutoConfigureMockRestServiceServer
    class WithMockedRollcall {
        @MockitoBean
        Rollcall rollcall;

        @Test
        void mockServerSeesServiceName(@Autowired Client client, @Autowired MockRestServiceServer server) {
            assertMockServerSeesServiceName(client, server);
        }
    }

    private static void assertMockServerSeesServiceName(Client client, MockRestServiceServer server) {
        server.expect(requestTo("http://user-service/users/42")).andRespond(withSuccess("Ada", MediaType.TEXT_PLAIN));

        assertThat(client.http.get().uri("/users/42").retrieve().body(String.class))
                .isEqualTo("Ada");
    }
}
