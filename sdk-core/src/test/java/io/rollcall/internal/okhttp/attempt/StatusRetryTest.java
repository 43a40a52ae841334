package io.rollcall.internal.okhttp.attempt;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.model.Outcome;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import okhttp3.CacheControl;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests retries after a retryable status. */
class StatusRetryTest {

    private final VirtualScheduler time = new VirtualScheduler();

    @AutoClose
    private TestedService users = TestedService.onRealTime();

    @ParameterizedTest
    @ValueSource(ints = {502, 503, 504})
    void retriesGatewayErrorOnOtherInstance(int status) throws IOException {
        users.start(status);
        users.start();

        assertThat(users.fetchBody(TestedService.request().build())).isEqualTo("u-2");
        assertThat(users.outcomes).containsExactly(Outcome.GATEWAY_ERROR, Outcome.SUCCESS);
        assertThat(users.inFlight()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"QUERY, 200", "PUT, 200", "DELETE, 200", "POST, 503", "PATCH, 503"})
    void retriesOnlyIdempotentMethods(String method, int status) throws IOException {
        users.start(503);
        users.start();
        Request request = TestedService.request()
                .method(method, RequestBody.create("open", null))
                .build();

        try (Response response = users.call(request)) {
            assertThat(response.code()).isEqualTo(status);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doesNotRetryLocallyGeneratedStatus(boolean hedged) throws IOException {
        users.close();
        users = TestedService.on(CallRuntime.real(), p -> hedged ? p.hedging(Hedging.after(Duration.ofHours(1))) : p);
        users.start();
        users.start();
        Request cacheOnlyRequest =
                TestedService.request().cacheControl(CacheControl.FORCE_CACHE).build();
        OkHttpClient rejectingClient = users.client()
                .newBuilder()
                .addInterceptor(chain -> new Response.Builder()
                        .request(chain.request())
                        .protocol(Protocol.HTTP_1_1)
                        .code(503)
                        .message("not today")
                        .build())
                .build();

        try (Response cacheMiss = users.call(cacheOnlyRequest);
                Response rejection =
                        rejectingClient.newCall(TestedService.request().build()).execute()) {
            assertThat(cacheMiss.code()).isEqualTo(504);
            assertThat(rejection.code()).isEqualTo(503);
        }

        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST CANCELLED", "u-1 FIRST CANCELLED");
        assertThat(users.servers).allMatch(instance -> instance.requests().isEmpty());
    }

    @Test
    void releasesConnectionOfDiscardedResponse() throws IOException {
        users.start(503);
        users.start();

        users.fetchBody(TestedService.request().build());

        ConnectionPool pool = users.pool();
        assertThat(pool.idleConnectionCount()).isEqualTo(pool.connectionCount()).isEqualTo(2);
    }

    @Test
    void returnsLastResponseWhenAllAttemptsFail() throws IOException {
        users.start(503);
        users.start(502);
        users.start(504);
        users.start(503);

        try (Response response = users.call(TestedService.request().build())) {
            assertThat(response.body().string()).isEqualTo("status " + response.code());
            assertThat(response.code()).isBetween(502, 504);
        }
        assertThat(users.attempts).hasSize(3);
    }

    @Test
    void returnsResponseWhenBudgetIsExhausted() throws IOException {
        users.close();
        users = TestedService.on(
                CallRuntime.real(), p -> p.retry(r -> r.budget(0).minPerSecond(0)));
        users.start(503);
        users.start();

        assertThat(users.fetchBody(TestedService.request().build())).isEqualTo("status 503");
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void eachCallAddsItsShareToTheBudget() throws IOException {
        users.close();
        users = TestedService.on(
                CallRuntime.real(), p -> p.retry(r -> r.budget(0.5).minPerSecond(0)));
        users.start(503);
        users.start();

        List<String> responses = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            responses.add(users.fetchBody(TestedService.request().build()));
        }

        assertThat(responses).contains("u-2", "status 503");
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PATCH"})
    void retriesPostOnlyIfMarkedIdempotent(String method) throws IOException {
        users.start(503);
        users.start();
        Request order = TestedService.request()
                .method(method, RequestBody.create("order", null))
                .build();

        assertThat(users.fetchBody(order)).isEqualTo("status 503");
        assertThat(users.fetchBody(
                        order.newBuilder().header("Idempotency-Key", "7").build()))
                .isEqualTo("u-2");
    }

    @Test
    void doesNotReplayOneShotBody() throws IOException {
        users.start(503);
        HttpInstance second = users.start();
        RequestBody oneShotBody = new TestedService.OneShotBody();

        assertThat(users.fetchBody(TestedService.request().put(oneShotBody).build()))
                .isEqualTo("status 503");
        assertThat(second.requests()).isEmpty();
    }

    @Test
    void otherStatusesAreFinal() throws IOException {
        users.start(500);
        users.start();

        assertThat(users.fetchBody(TestedService.request().build())).isEqualTo("status 500");
    }

    @Test
    void doesNotRetryPostAfterRetryAfterZero() throws IOException {
        HttpInstance onlyInstance = users.start(503, "Retry-After", "0");

        try (Response response = users.call(TestedService.post("order"))) {
            assertThat(response.header("Retry-After")).isEqualTo("0");
        }
        assertThat(onlyInstance.requests()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"99999999999", "000000000000", "+0", "-1", "soon", "sp\u00e4ter"})
    void ignoresInvalidRetryAfter(String retryAfter) throws IOException {
        users.start(503, "Retry-After", retryAfter);
        HttpInstance second = users.start();

        assertThat(users.fetchBody(TestedService.request().build())).isEqualTo("u-2");
        try (Response response = users.call(TestedService.post("order"))) {
            assertThat(response.header("Retry-After", "")).hasSameSizeAs(retryAfter);
        }
        assertThat(second.requests()).hasSize(1);
    }

    @Test
    void backsOffBeforeRetry() {
        useVirtualTime();
        users.start(503);
        HttpInstance second = users.start();

        CompletableFuture<String> result = users.getAsync();
        await().until(() -> time.pending() == 1);
        time.advance(Duration.ofMillis(12));
        assertThat(time.pending()).isEqualTo(1);
        assertThat(second.requests()).isEmpty();

        time.advance(Duration.ofMillis(13));
        assertThat(result).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("200 u-2");
    }

    @Test
    void retryAfterOfAnotherInstanceDelaysNoRetry() {
        useVirtualTime();
        users.start(503, "Retry-After", "1");
        users.start();

        CompletableFuture<String> result = users.getAsync();

        assertThat(result).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("200 u-2");
    }

    @Test
    void retriesSoleInstanceAfterRetryAfter() {
        useVirtualTime();
        int[] requestCount = {0};
        users.start(exchange -> {
            exchange.getResponseHeaders().set("Retry-After", "1");
            HttpInstance.sendResponse(exchange, ++requestCount[0] == 1 ? 503 : 200, "asked " + requestCount[0]);
        });

        CompletableFuture<String> result = users.getAsync();
        await().until(() -> time.pending() == 1);
        time.advance(Duration.ofMillis(999));
        assertThat(time.pending()).isEqualTo(1);

        time.advance(Duration.ofMillis(1));
        assertThat(result).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("200 asked 2");
        assertThat(users.inFlight()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2", "soon", "Sun, 06 Nov 2999 08:49:37 GMT"})
    void doesNotRetrySoleInstanceWithoutShortRetryAfter(String retryAfter) throws IOException {
        HttpInstance onlyInstance = users.start(503, "Retry-After", retryAfter);

        assertThat(users.fetchBody(TestedService.request().build())).isEqualTo("status 503");
        assertThat(onlyInstance.requests()).hasSize(1);
    }

    @Test
    void cancellationEndsBackoff() throws IOException {
        useVirtualTime();
        users.start(503);
        users.start();
        var call = users.client().newCall(TestedService.request().build());
        CompletableFuture<Throwable> failure = CompletableFuture.supplyAsync(
                () -> {
                    try (Response response = call.execute()) {
                        return new AssertionError(response.toString());
                    } catch (IOException e) {
                        return e;
                    }
                },
                TestedService.NEW_THREAD);
        await().until(() -> time.pending() == 1);

        call.cancel();

        assertThat(failure)
                .succeedsWithin(AWAIT_TIMEOUT)
                .satisfies(e -> assertThat(e).hasMessage("Canceled"));
        assertThat(users.inFlight()).isZero();
        assertThat(time.pending()).isZero();
    }

    private void useVirtualTime() {
        users.close();
        users = TestedService.on(CallRuntime.virtual(time), policy -> policy);
    }
}
