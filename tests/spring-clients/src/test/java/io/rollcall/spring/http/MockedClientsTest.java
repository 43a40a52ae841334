package io.rollcall.spring.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.client.match.MockRestRequestMatchers.requestTo;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withSuccess;

import io.rollcall.Rollcall;
import io.rollcall.spring.RollcallRegistration;
import java.time.Duration;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.restclient.test.autoconfigure.AutoConfigureMockRestServiceServer;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.webclient.test.autoconfigure.WebClientTest;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.client.MockRestServiceServer;
import org.springframework.web.reactive.function.client.ClientResponse;
import reactor.core.publisher.Mono;

/** Checks Spring Boot's support for testing an application without its downstream services. */
class MockedClientsTest {
    private static final String NO_REGISTRY = "rollcall.registry=http://127.0.0.1:9";

    /** Starts the whole application with an unreachable registry. */
    @Nested
    @SpringBootTest(
            classes = UsersApplication.class,
            properties = {"spring.application.name=orders", NO_REGISTRY})
    @AutoConfigureMockRestServiceServer
    class WithAMockServer {
        @Test
        void mockServerSeesServiceName(@Autowired Users users, @Autowired MockRestServiceServer server) {
            server.expect(requestTo("http://user-service/users/42"))
                    .andRespond(withSuccess("Ada", MediaType.TEXT_PLAIN));

            assertThat(users.find("42")).isEqualTo("Ada");
        }
    }

    @Nested
    @SpringBootTest(
            classes = UsersApplication.class,
            properties = "spring.application.name=orders",
            webEnvironment = WebEnvironment.RANDOM_PORT)
    @AutoConfigureMockRestServiceServer
    class WithAMockedRollcall {
        @MockitoBean
        Rollcall rollcall;

        @Test
        void startsAndCallsMockServer(@Autowired Users users, @Autowired MockRestServiceServer server) {
            server.expect(requestTo("http://user-service/users/42"))
                    .andRespond(withSuccess("Ada", MediaType.TEXT_PLAIN));

            assertThat(users.find("42")).isEqualTo("Ada");
        }
    }

    @Nested
    @SpringBootTest(
            classes = UsersApplication.class,
            properties = {"spring.application.name=orders", NO_REGISTRY})
    class WithAMockedRegistration {
        @MockitoBean
        RollcallRegistration registration;

        @Test
        void applicationStarts(@Autowired RollcallRegistration injected) {
            assertThat(injected).isSameAs(registration);
        }
    }

    @Nested
    @WebClientTest(ReactiveUsers.class)
    class WithAWebClientSlice {
        @Test
        void exchangeFunctionSeesServiceName(@Autowired ReactiveUsers users) {
            String calledUrl = users.http
                    .mutate()
                    .exchangeFunction(request -> Mono.just(ClientResponse.create(HttpStatus.OK)
                            .body(request.url().toString())
                            .build()))
                    .build()
                    .get()
                    .uri("/users/42")
                    .retrieve()
                    .bodyToMono(String.class)
                    .block(Duration.ofMinutes(1));

            assertThat(calledUrl).isEqualTo("http://user-service/users/42");
        }
    }
}
