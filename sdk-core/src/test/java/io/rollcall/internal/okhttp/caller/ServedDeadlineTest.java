package io.rollcall.internal.okhttp.caller;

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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests outgoing calls that are limited by the deadline of an incoming request. */
class ServedDeadlineTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final VirtualScheduler time = new VirtualScheduler();
    private final TestedService users =
            TestedService.on(CallRuntime.virtual(time), policy -> policy.timeout(Duration.ofSeconds(1)));

    @AfterEach
    void end() {
        users.close();
    }

    @ParameterizedTest
    @CsvSource({"300, 300", "5000, 1000"})
    void theInstanceIsToldTheTimeLeftButNeverMoreThanThePolicyAllows(long served, String told) throws IOException {
        users.start(ServedDeadlineTest::echo);

        try (Deadline.Scope scope = in(served).open()) {
            assertThat(users.text(TestedService.request().build())).isEqualTo(told);
        }
    }

    @ParameterizedTest
    @CsvSource({"200, 200", "5000, 1000", "1798502400000, 1000", "-1, 1000", "soon, 1000"})
    void aSmallerValueOfTheRequestsOwnIsKept(String own, String told) throws IOException {
        users.start(ServedDeadlineTest::echo);

        assertThat(users.text(
                        TestedService.request().header(Deadline.HEADER, own).build()))
                .isEqualTo(told);
    }

    @ParameterizedTest
    @CsvSource({"300, CANCELLED", "600, TIMEOUT"})
    void failsAtDeadlineAndBlamesInstanceOnlyIfItHadEnoughTime(long served, Outcome outcome) {
        HttpInstance slow = users.startHanging();
        users.start();

        CompletableFuture<Response> response = new CompletableFuture<>();
        try (Deadline.Scope scope = in(served).open()) {
            users.client().newCall(TestedService.request().build()).enqueue(completing(response));
        }
        await().atMost(SOON).until(() -> slow.requests().size() == 1);
        time.advance(Duration.ofMillis(served));

        assertThat(response)
                .failsWithin(SOON)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(SocketTimeoutException.class)
                .withMessageContaining("the deadline of the incoming request has expired");
        assertThat(users.outcomes).containsExactly(outcome);
    }

    @Test
    void sendsNothingAfterDeadlineExpired() {
        HttpInstance instance = users.start();

        try (Deadline.Scope scope = in(0).open()) {
            assertThatThrownBy(() -> users.text(TestedService.request().build()))
                    .isInstanceOf(SocketTimeoutException.class)
                    .hasCauseInstanceOf(ServiceCallException.class)
                    .hasMessageEndingWith("the deadline of the incoming request has expired.");
        }
        assertThat(instance.requests()).isEmpty();
        assertThat(users.inFlight()).isZero();
    }

    private Deadline in(long millis) {
        return Deadline.after(Duration.ofMillis(millis), time);
    }

    private static void echo(HttpExchange exchange) throws IOException {
        HttpInstance.answer(exchange, 200, exchange.getRequestHeaders().getFirst(Deadline.HEADER));
    }

    private static Callback completing(CompletableFuture<Response> response) {
        return new Callback() {
            @Override
            public void onFailure(Call call, IOException e) {
                response.completeExceptionally(e);
            }

            @Override
            public void onResponse(Call call, Response begun) {
                begun.close();
                response.complete(begun);
            }
        };
    }
}
