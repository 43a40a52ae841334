package io.rollcall.internal.okhttp.attempt;

import static io.rollcall.http.RollcallHeaders.IDEMPOTENCY_KEY;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which writes are hedged, and which of the two responses the caller gets. */
class HedgedWriteTest {
    private static final Duration HEDGE_DELAY = Duration.ofMillis(50);
    private static final int NO_RESPONSE = 0;
    private static final Set<Thread.State> IDLE_STATES = Set.of(Thread.State.WAITING, Thread.State.TIMED_WAITING);

    private final VirtualScheduler time = new VirtualScheduler();
    private final TestedService users = TestedService.on(
            CallRuntime.virtual(time),
            policy -> policy.hedging(Hedging.after(HEDGE_DELAY)).retry(retry -> retry.attempts(2)));
    private final CompletableFuture<Integer> firstStatus = new CompletableFuture<>();
    private final CompletableFuture<Integer> hedgeStatus = new CompletableFuture<>();
    private final CompletableFuture<Thread> fasterThread = new CompletableFuture<>();

    @AfterEach
    void stop() {
        firstStatus.complete(NO_RESPONSE);
        hedgeStatus.complete(NO_RESPONSE);
        users.close();
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, false, 0",
        "DELETE, false, 0",
        "QUERY, false, 1",
        "PUT, true, 1",
        "DELETE, true, 1",
        "POST, true, 1"
    })
    void hedgesWriteOnlyWithKey(String method, boolean hasKey, String hedgeTimers) throws IOException {
        users.start(exchange -> HttpInstance.sendResponse(exchange, 200, Integer.toString(time.pending())));
        users.start();

        assertThat(users.fetchBody(request(method, hasKey))).isEqualTo(hedgeTimers);
    }

    @ParameterizedTest
    @CsvSource({"201, first 201", "409, first 409", "401, first 401", "503, first 503", "0, hedge 409"})
    void waitsForFirstAttemptIfHedgeGetsConflict(int status, String expectedBody) {
        Future<String> body = startBothAttempts(request("POST", true));

        hedgeStatus.complete(409);
        awaitOneResult();
        firstStatus.complete(status);

        assertThat(body).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(expectedBody);
    }

    @ParameterizedTest
    @CsvSource({"201, hedge 201", "409, hedge 409", "401, first 409", "503, first 409", "0, first 409"})
    void waitsForHedgeIfFirstAttemptGetsConflict(int status, String expectedBody) {
        Future<String> body = startBothAttempts(request("POST", true));

        firstStatus.complete(409);
        awaitOneResult();
        hedgeStatus.complete(status);

        assertThat(body).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(expectedBody);
    }

    @ParameterizedTest
    @CsvSource({"QUERY, false, 409", "POST, true, 404"})
    void returnsOtherErrorsImmediately(String method, boolean hasKey, int status) {
        Future<String> body = startBothAttempts(request(method, hasKey));

        hedgeStatus.complete(status);

        assertThat(body).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("hedge " + status);
    }

    /** Waits until the faster attempt's thread is idle, because its event precedes the choice of the winner. */
    private void awaitOneResult() {
        await().until(() -> !users.attempts.isEmpty()
                && IDLE_STATES.contains(fasterThread.join().getState()));
    }

    private Future<String> startBothAttempts(Request request) {
        HttpInstance firstInstance = startInstance("first", firstStatus);
        HttpInstance hedgeInstance = startInstance("hedge", hedgeStatus);
        OkHttpClient client = users.client()
                .newBuilder()
                .addInterceptor(chain -> {
                    Response response = chain.proceed(chain.request());
                    fasterThread.complete(Thread.currentThread());
                    return response;
                })
                .build();
        FutureTask<String> body =
                new FutureTask<>(() -> client.newCall(request).execute().body().string());
        TestedService.NEW_THREAD.execute(body);
        await().until(() -> firstInstance.requests().size() == 1);
        time.advance(HEDGE_DELAY);
        await().until(() -> hedgeInstance.requests().size() == 1);
        return body;
    }

    private HttpInstance startInstance(String name, CompletableFuture<Integer> futureStatus) {
        return users.start(exchange -> {
            int status = futureStatus.join();
            if (status == NO_RESPONSE) {
                HttpInstance.dropConnection(exchange);
            } else {
                HttpInstance.sendResponse(exchange, status, name + " " + status);
            }
        });
    }

    private static Request request(String method, boolean hasKey) {
        Request.Builder builder = TestedService.request().method(method, RequestBody.create("paid", null));
        return (hasKey ? builder.header(IDEMPOTENCY_KEY, "7") : builder).build();
    }
}
