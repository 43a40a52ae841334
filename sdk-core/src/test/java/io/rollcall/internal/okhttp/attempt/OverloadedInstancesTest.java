package io.rollcall.internal.okhttp.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.model.Outcome;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests retries after an instance reports an overload or an exhausted quota. */
class OverloadedInstancesTest {
    /** Virtual time makes the requests simultaneous, however long they really take. */
    @AutoClose
    private final TestedService users = TestedService.on(CallRuntime.virtual(new VirtualScheduler()), policy -> policy);

    @ParameterizedTest
    @CsvSource({
        "429, Server, test, GET",
        "429, X-Rollcall-Refused, true, POST",
        "503, Retry-After, 60, GET",
        "503, X-Rollcall-Refused, true, GET",
        "503, X-Rollcall-Refused, true, POST"
    })
    void retriesRejectedRequestOnOtherInstance(int status, String header, String value, String method)
            throws IOException {
        users.start(status, header, value);
        users.start();

        assertThat(users.fetchBody(request(method))).isEqualTo("u-2");
        assertThat(users.outcomes).containsExactly(Outcome.OVERLOADED, Outcome.SUCCESS);
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void doesNotRetryPostWhenProxyMayHaveResponded() throws IOException {
        users.start(503, "Retry-After", "60");
        users.start();

        assertThat(users.fetchBody(request("POST"))).isEqualTo("status 503");
    }

    @Test
    void doesNotRetryPostAfter429ThatMayHaveBeenPassedOn() throws IOException {
        users.start(429);
        HttpInstance second = users.start();

        assertThat(users.fetchBody(request("POST"))).isEqualTo("status 429");
        assertThat(second.requests()).isEmpty();
        assertThat(users.outcomes).containsExactly(Outcome.OVERLOADED);
    }

    @ParameterizedTest
    @CsvSource({"429, u-2", "503, status 503"})
    void policyMayAllowRetryOfPostAfterPlain429(int status, String result) throws IOException {
        try (TestedService service = TestedService.on(
                CallRuntime.virtual(new VirtualScheduler()),
                policy -> policy.retry(retry -> retry.nonIdempotentOnTooManyRequests(true)))) {
            service.start(status, "Retry-After", "1");
            service.start();

            assertThat(service.fetchBody(request("POST"))).isEqualTo(result);
        }
    }

    @Test
    void removesMarkerFromReturnedResponse() throws IOException {
        users.start(503, RollcallHeaders.REFUSED, "true");

        try (Response response = users.call(request("POST"))) {
            assertThat(response.code()).isEqualTo(503);
            assertThat(response.header(RollcallHeaders.REFUSED)).isNull();
        }
    }

    @Test
    void doesNotReplayOneShotBody() throws IOException {
        users.start(429, RollcallHeaders.REFUSED, "true");
        HttpInstance second = users.start();

        assertThat(users.fetchBody(TestedService.request()
                        .post(new TestedService.OneShotBody())
                        .build()))
                .isEqualTo("status 429");
        assertThat(second.requests()).isEmpty();
    }

    @Test
    void returnsFirstResponseIfQuotaIsExhausted() throws IOException {
        HttpInstance first = users.start(429, "Retry-After", "30");
        HttpInstance second = users.start(429, "Retry-After", "60");

        for (int i = 0; i < 20; i++) {
            try (Response response = users.call(request("GET"))) {
                assertThat(response.code()).isEqualTo(429);
                assertThat(response.header("Retry-After")).isEqualTo("30");
            }
        }

        assertThat(first.requests()).hasSize(20);
        assertThat(second.requests()).hasSize(16);
        assertThat(users.ejections).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"/report, x-plan, free", "/users?as=pdf, x-plan, free", "/users, x-tenant, 7"})
    void suppressesRetriesOnlyForRequestsOverQuota(String url, String header, String value) throws IOException {
        HttpInstance first = users.start(429);
        HttpInstance second = users.start(exchange -> {
            boolean overQuota = exchange.getRequestURI().toString().equals(url)
                    && value.equals(exchange.getRequestHeaders().getFirst(header));
            HttpInstance.sendResponse(exchange, overQuota ? 429 : 200, "u-2");
        });
        Request overQuotaRequest = new Request.Builder()
                .url("http://users" + url)
                .header(header, value)
                .build();

        for (int i = 0; i < 40; i++) {
            assertThat(users.fetchBody(new Request.Builder()
                            .url("http://users/users?as=json")
                            .build()))
                    .isEqualTo("u-2");
            users.call(overQuotaRequest).close();
        }

        assertThat(first.requests()).hasSize(80);
        assertThat(second.requests()).hasSize(40 + 16);
    }

    @Test
    void doesNotRetrySoleInstanceWithExhaustedQuota() throws IOException {
        HttpInstance onlyInstance = users.start(429, "Retry-After", "1");

        assertThat(users.fetchBody(request("GET"))).isEqualTo("status 429");
        assertThat(onlyInstance.requests()).hasSize(1);
    }

    private static Request request(String method) {
        return method.equals("GET") ? TestedService.request().build() : TestedService.post("order");
    }
}
