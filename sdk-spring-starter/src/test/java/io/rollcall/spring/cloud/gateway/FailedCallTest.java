package io.rollcall.spring.cloud.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Attempt;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;

class FailedCallTest {
    @Test
    void findsEachCallsOwnFailureIfCallsShareOneException() {
        IOException sharedError = new IOException();
        for (String service : List.of("users", "orders", "stock")) {
            Attempt attempt = new Attempt(
                    ServiceInstance.named(service).port(80).build(), Outcome.CONNECTION_REFUSED, Duration.ZERO);
            var failure = new ServiceCallException(
                    service, Reason.CONNECT_FAILED, List.of(attempt), false, "refused", sharedError);

            Throwable error = FailedCall.toFilterError(
                    MockServerWebExchange.from(MockServerHttpRequest.get("/")), failure, failure);

            assertThat(ServiceCallException.find(error))
                    .map(ServiceCallException::service)
                    .contains(service);
        }
        assertThat(sharedError.getSuppressed()).hasSize(1);
    }
}
