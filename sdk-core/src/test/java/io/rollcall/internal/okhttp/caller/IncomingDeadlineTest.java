package io.rollcall.internal.okhttp.caller;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.call.Deadline;
import io.rollcall.http.ServiceCallException;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.model.Outcome;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests outgoing calls that are limited by the deadline of an incoming request. */
class IncomingDeadlineTest {

    private final VirtualScheduler time = new VirtualScheduler();

    @AutoClose
    private final TestedService users =
            TestedService.on(CallRuntime.virtual(time), policy -> policy.timeout(Duration.ofSeconds(1)));

    @ParameterizedTest
    @CsvSource({"300, 300", "5000, 1000"})
    void sendsRemainingTimeCappedByPolicy(long deadlineMillis, String expectedHeader) throws IOException {
        users.start(IncomingDeadlineTest::echo);

        try (Deadline.Scope scope = deadlineIn(deadlineMillis).open()) {
            assertThat(users.fetchBody(TestedService.request().build())).isEqualTo(expectedHeader);
        }
    }

    @ParameterizedTest
    @CsvSource({"200, 200", "5000, 1000", "1798502400000, 1000", "-1, 1000", "soon, 1000"})
    void keepsSmallerDeadlineHeaderOfRequest(String requestHeader, String expectedHeader) throws IOException {
        users.start(IncomingDeadlineTest::echo);

        assertThat(users.fetchBody(TestedService.request()
                        .header(Deadline.HEADER, requestHeader)
                        .build()))
                .isEqualTo(expectedHeader);
    }

    @ParameterizedTest
    @CsvSource({"300, CANCELLED", "600, TIMEOUT"})
    void failsAtDeadlineAndBlamesInstanceOnlyIfItHadEnoughTime(long deadlineMillis, Outcome outcome) {
        HttpInstance slowInstance = users.startHanging();
        users.start();

        CompletableFuture<Response> response = new CompletableFuture<>();
        try (Deadline.Scope scope = deadlineIn(deadlineMillis).open()) {
            users.client().newCall(TestedService.request().build()).enqueue(callbackFor(response));
        }
        await().until(() -> slowInstance.requests().size() == 1);
        time.advance(Duration.ofMillis(deadlineMillis));

        assertThat(response)
                .failsWithin(AWAIT_TIMEOUT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(SocketTimeoutException.class)
                .withMessageContaining("the deadline of the incoming request has expired");
        assertThat(users.outcomes).containsExactly(outcome);
    }

    @Test
    void sendsNothingAfterDeadlineExpired() {
        HttpInstance instance = users.start();

        try (Deadline.Scope scope = deadlineIn(0).open()) {
            assertThatThrownBy(() -> users.fetchBody(TestedService.request().build()))
                    .isInstanceOf(SocketTimeoutException.class)
                    .hasCauseInstanceOf(ServiceCallException.class)
                    .hasMessageEndingWith("the deadline of the incoming request has expired.");
        }
        assertThat(instance.requests()).isEmpty();
        assertThat(users.inFlight()).isZero();
    }

    private Deadline deadlineIn(long millis) {
        return Deadline.after(Duration.ofMillis(millis), time);
    }

    private static void echo(HttpExchange exchange) throws IOException {
        HttpInstance.sendResponse(exchange, 200, exchange.getRequestHeaders().getFirst(Deadline.HEADER));
    }

    private static Callback callbackFor(CompletableFuture<Response> response) {
        return new Callback() {
            @Override
            public void onFailure(Call call, IOException e) {
                response.completeExceptionally(e);
            }

            @Override
            public void onResponse(Call call, Response result) {
                result.close();
                response.complete(result);
            }
        };
    }
}
