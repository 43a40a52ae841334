package io.rollcall.internal.okhttp.caller;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.http.ServiceCallException;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the timeouts of attempts and of whole calls. */
class DeadlineTest {
    private static final Duration TIMEOUT = Duration.ofMillis(300);

    private final VirtualScheduler time = new VirtualScheduler();

    @AutoClose
    private TestedService users = TestedService.onRealTime();

    @Test
    void retriesOnOtherInstanceAfterAttemptTimeout() {
        useVirtualTime(policy -> policy.attemptTimeout(TIMEOUT));
        HttpInstance hangingInstance = users.startHanging();
        users.start();

        CompletableFuture<String> result = users.getAsync();
        await().until(() -> hangingInstance.requests().size() == 1);
        time.advance(TIMEOUT);

        assertThat(result).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("200 u-2");
        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST TIMEOUT", "u-2 RETRY SUCCESS");
        assertThat(users.inFlight()).isZero();
        assertThat(time.pending()).isZero();
    }

    @Test
    void doesNotCountTimeoutAsConnectionFailure() {
        useVirtualTime(policy -> policy.attemptTimeout(TIMEOUT).retry(retry -> retry.attempts(1)));
        HttpInstance hangingInstance = users.startHanging();
        users.start();

        for (int i = 1; i <= 2; i++) {
            int calls = i;
            CompletableFuture<String> response = users.getAsync();
            await().until(() -> hangingInstance.requests().size() == calls);
            time.advance(TIMEOUT);
            assertThat(response).succeedsWithin(AWAIT_TIMEOUT);
        }

        assertThat(users.outcomes).containsExactly(Outcome.TIMEOUT, Outcome.TIMEOUT);
        assertThat(users.ejections).allMatch(ejection -> ejection.contains("2 of its last 2 calls failed"));
    }

    @Test
    void startsNoAttemptAfterCallTimeout() {
        useVirtualTime(policy -> policy.retry(retry -> retry.attempts(3)));
        users.start(exchange -> {
            time.advance(AWAIT_TIMEOUT);
            HttpInstance.dropConnection(exchange);
        });
        users.start();
        Call call = users.client().newCall(TestedService.request().build());
        call.timeout().timeout(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThatThrownBy(call::execute)
                .isInstanceOf(InterruptedIOException.class)
                .hasMessage("timeout");

        assertThat(users.attempts).as("the other instance would be blamed").hasSize(1);
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void doesNotRetryPostAfterTimeout() {
        useVirtualTime(policy -> policy.attemptTimeout(TIMEOUT));
        HttpInstance hangingInstance = users.startHanging();
        HttpInstance other = users.start();

        CompletableFuture<Throwable> failure = failureOf(TestedService.post("order"));
        await().until(() -> hangingInstance.requests().size() == 1);
        time.advance(TIMEOUT);

        assertThat(failure)
                .succeedsWithin(AWAIT_TIMEOUT)
                .satisfies(e -> assertThat(e)
                        .isInstanceOf(SocketTimeoutException.class)
                        .hasMessageStartingWith("POST http://users/")
                        .hasMessageEndingWith(
                                "the attempt timeout of 300ms has expired. The request may have been processed."));
        assertThat(other.requests()).isEmpty();
    }

    @Test
    void doesNotApplyPolicyTimeoutsToBody() throws IOException {
        useVirtualTime(policy -> policy.attemptTimeout(TIMEOUT).timeout(TIMEOUT.multipliedBy(2)));
        CountDownLatch release = new CountDownLatch(1);
        users.start(exchange -> respondInTwoParts(exchange, release));

        try (Response response = users.call(TestedService.request().build())) {
            time.advance(TIMEOUT.multipliedBy(10));
            release.countDown();
            assertThat(response.body().string()).isEqualTo("begun and ended");
        }
        assertThat(users.outcomes).containsExactly(Outcome.SUCCESS);
    }

    @Test
    void timeoutCoversAllAttempts() {
        useVirtualTime(policy -> policy.attemptTimeout(TIMEOUT).timeout(Duration.ofMillis(500)));
        HttpInstance first = users.startHanging();
        HttpInstance second = users.startHanging();

        CompletableFuture<Throwable> failure = failureOf(TestedService.request().build());
        await().until(() -> first.requests().size() == 1);
        time.advance(TIMEOUT);
        await().until(() -> second.requests().size() == 1);
        assertThat(failure).isNotDone();
        time.advance(Duration.ofMillis(200));

        assertThat(failure)
                .succeedsWithin(AWAIT_TIMEOUT)
                .satisfies(
                        e -> assertThat(e)
                                .isInstanceOf(SocketTimeoutException.class)
                                .hasCauseInstanceOf(ServiceCallException.class)
                                .hasMessageMatching(
                                        "GET \\S+ got no response from users: the timeout of 500ms has expired. Tried u-1 \\S+"
                                                + " the attempt timeout of 300ms has expired; u-2 \\S+ timed out. The request may have been processed."));
        assertThat(users.outcomes).containsExactly(Outcome.TIMEOUT, Outcome.TIMEOUT);
    }

    @Test
    void timeoutAppliesWithoutAttemptTimeout() {
        useVirtualTime(policy -> policy.timeout(TIMEOUT));
        HttpInstance hangingInstance = users.startHanging();
        users.start();

        CompletableFuture<Throwable> failure = failureOf(TestedService.request().build());
        await().until(() -> hangingInstance.requests().size() == 1);
        time.advance(TIMEOUT);

        assertThat(failure)
                .succeedsWithin(AWAIT_TIMEOUT)
                .satisfies(e -> assertThat(e)
                        .isInstanceOf(SocketTimeoutException.class)
                        .hasCauseInstanceOf(ServiceCallException.class));
        assertThat(users.outcomes).containsExactly(Outcome.TIMEOUT);
    }

    @Test
    void skipsRetryWhoseDelayExceedsTimeout() {
        useVirtualTime(policy -> policy.timeout(Duration.ofMillis(10)));
        users.start(503);
        users.start();

        assertThat(users.getAsync()).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("503 status 503");
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void discardsResponseThatArrivesAtTimeout() {
        useVirtualTime(policy -> policy.timeout(TIMEOUT));
        users.start();
        OkHttpClient client = users.clients.newBalancedClient(new OkHttpClient.Builder()
                .addNetworkInterceptor(chain -> {
                    Response response = chain.proceed(chain.request());
                    time.advance(TIMEOUT);
                    return response;
                })
                .build());

        assertThatThrownBy(() -> client.newCall(TestedService.request().build()).execute())
                .isInstanceOf(SocketTimeoutException.class)
                .hasCauseInstanceOf(ServiceCallException.class)
                .hasMessageContaining("the timeout of 300ms");
        assertThat(users.inFlight()).isZero();
    }

    @Test
    @Tag("extended")
    void retriesOnOtherInstanceAfterReadTimeout() throws IOException {
        users.startHanging();
        users.start();
        var shortTimeoutClient =
                users.client().newBuilder().readTimeout(Duration.ofSeconds(5)).build();

        try (Response response =
                shortTimeoutClient.newCall(TestedService.request().build()).execute()) {
            assertThat(response.body().string()).isEqualTo("u-2");
        }
    }

    @Test
    void readTimeoutIsFinalIfThePolicySaysSo() {
        users.close();
        users = TestedService.on(CallRuntime.real(), p -> p.retry(r -> r.onTimeout(false)));
        users.startHanging();
        users.start();
        var shortTimeoutClient =
                users.client().newBuilder().readTimeout(TIMEOUT).build();

        assertThatThrownBy(() -> shortTimeoutClient
                        .newCall(TestedService.request().build())
                        .execute())
                .isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    @Tag("extended")
    void okHttpCallTimeoutCoversBodyOfRetry() throws IOException {
        users.start(503);
        users.start(exchange -> respondInTwoParts(exchange, new CountDownLatch(1)));
        var shortTimeoutClient =
                users.client().newBuilder().callTimeout(Duration.ofSeconds(5)).build();

        try (Response response =
                shortTimeoutClient.newCall(TestedService.request().build()).execute()) {
            assertThatThrownBy(() -> response.body().string()).isInstanceOf(InterruptedIOException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("extended")
    void countsOkHttpCallTimeoutAgainstInstance(boolean separateAttempts) {
        useVirtualTime(policy -> policy.attemptTimeout(separateAttempts ? Duration.ofDays(1) : null));
        users.startHanging();
        var shortTimeoutClient =
                users.client().newBuilder().callTimeout(Duration.ofSeconds(2)).build();

        assertThatThrownBy(() -> shortTimeoutClient
                        .newCall(TestedService.request().build())
                        .execute())
                .isInstanceOf(InterruptedIOException.class)
                .hasMessage("timeout");
        assertThat(users.outcomes).containsExactly(Outcome.TIMEOUT);
        assertThat(users.inFlight()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doesNotCountLateCancellationAgainstInstance(boolean separateAttempts) {
        useVirtualTime(policy -> policy.attemptTimeout(separateAttempts ? Duration.ofDays(1) : null));
        HttpInstance hangingInstance = users.startHanging();
        Call call = users.client()
                .newBuilder()
                .callTimeout(Duration.ofHours(1))
                .build()
                .newCall(TestedService.request().build());
        CompletableFuture<Throwable> failure = failureOf(call);
        await().until(() -> hangingInstance.requests().size() == 1);

        time.advance(Duration.ofHours(2));
        call.cancel();

        assertThat(failure).succeedsWithin(AWAIT_TIMEOUT).isInstanceOf(IOException.class);
        assertThat(users.outcomes).containsExactly(Outcome.CANCELLED);
        assertThat(users.inFlight()).isZero();
    }

    private static void respondInTwoParts(HttpExchange exchange, CountDownLatch release) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write("begun".getBytes(java.nio.charset.StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
        try {
            release.await();
        } catch (InterruptedException e) {
            throw new IOException("The test is over.", e);
        }
        exchange.getResponseBody().write(" and ended".getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    private CompletableFuture<Throwable> failureOf(Request request) {
        return failureOf(users.client().newCall(request));
    }

    private static CompletableFuture<Throwable> failureOf(Call call) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (Response response = call.execute()) {
                        return new AssertionError("answered: " + response);
                    } catch (IOException e) {
                        return e;
                    }
                },
                TestedService.NEW_THREAD);
    }

    private void useVirtualTime(UnaryOperator<ServicePolicy.Builder> policy) {
        users.close();
        users = TestedService.on(CallRuntime.virtual(time), policy);
    }
}
