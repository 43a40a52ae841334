package io.rollcall.internal.okhttp.request;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Named.named;

import io.rollcall.call.Deadline;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests hedges with interceptors that read thread-local state of the caller. */
class HedgedRequestTest {
    private static final Duration HEDGE_DELAY = Duration.ofMillis(100);
    private static final ThreadLocal<String> USER = ThreadLocal.withInitial(() -> "anonymous");
    private static final Interceptor SENDS_USER = chain -> chain.proceed(
            chain.request().newBuilder().addHeader("X-User", USER.get()).build());

    private final VirtualScheduler time = new VirtualScheduler();
    private final TestedService users = TestedService.on(
            CallRuntime.virtual(time),
            policy -> policy.hedging(Hedging.after(HEDGE_DELAY)).timeout(AWAIT_TIMEOUT));
    private final CountDownLatch mayRespond = new CountDownLatch(1);
    private volatile int status = 200;
    private final HttpInstance slowInstance = users.start(exchange -> {
        await().until(() -> mayRespond.getCount() == 0);
        HttpInstance.sendResponse(exchange, this.status, "slow");
    });

    @AfterEach
    void stop() {
        mayRespond.countDown();
        users.close();
    }

    @Test
    void hedgeSendsHeadersOfBaseClientsInterceptorWithItsOwnDeadline() {
        HttpInstance fastInstance = users.start();
        OkHttpClient base =
                new OkHttpClient.Builder().addInterceptor(SENDS_USER).build();

        CompletableFuture<String> response =
                startHedgedCall(users.clients.newBalancedClient(base).newBuilder());

        assertThat(response).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("u-2");
        assertThat(fastInstance.requests().get(0).getRequestHeaders().get("X-User"))
                .containsExactly("alice");
        assertThat(fastInstance.requests().get(0).getRequestHeaders().get(Deadline.HEADER))
                .containsExactly("59900");
    }

    @Test
    void hedgeSendsItsOwnTracingHeaders() {
        HttpInstance fastInstance = users.start();

        CompletableFuture<String> response = startHedgedCall(users.client()
                .newBuilder()
                .addInterceptor(chain -> chain.proceed(chain.request()
                        .newBuilder()
                        .header("traceparent", USER.get())
                        .build())));

        assertThat(response).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("u-2");
        assertThat(fastInstance.requests().get(0).getRequestHeaders().get("traceparent"))
                .containsExactly("anonymous");
    }

    static Stream<Named<Interceptor>> interceptorsThatStopHedge() {
        return Stream.of(
                named("header", SENDS_USER),
                named(
                        "query",
                        chain -> chain.proceed(chain.request()
                                .newBuilder()
                                .url("http://users/?user=" + USER.get())
                                .build())),
                named("own retry", chain -> {
                    try {
                        return SENDS_USER.intercept(chain);
                    } catch (IOException e) {
                        return SENDS_USER.intercept(chain);
                    }
                }),
                named("fallback", chain -> {
                    try {
                        return SENDS_USER.intercept(chain);
                    } catch (IOException e) {
                        return new Response.Builder()
                                .request(chain.request())
                                .protocol(Protocol.HTTP_1_1)
                                .code(200)
                                .message("fallback")
                                .build();
                    }
                }));
    }

    @ParameterizedTest
    @MethodSource("interceptorsThatStopHedge")
    void droppedHedgeLeavesAttemptInstanceAndBudgetForRetry(Interceptor interceptor) {
        HttpInstance other = users.start();
        status = 429;
        users.balancer.setPolicy(users.balancer.policy().toBuilder()
                .retry(retry -> retry.attempts(2).budget(1).minPerSecond(0))
                .build());

        CompletableFuture<String> response =
                startHedgedCall(users.client().newBuilder().addInterceptor(interceptor));
        await().until(() -> users.attempts.size() == 1);
        assertThat(other.requests()).isEmpty();
        mayRespond.countDown();

        assertThat(response).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("u-2");
        assertThat(other.requests()).hasSize(1);
        assertThat(users.attemptSummaries()).endsWith("u-2 RETRY SUCCESS");
    }

    @Test
    void failureStillListsFirstAttemptAfterDroppedHedge() {
        users.start();
        CompletableFuture<String> response =
                startHedgedCall(users.client().newBuilder().addInterceptor(SENDS_USER));
        await().until(() -> users.attempts.size() == 1);

        time.advance(AWAIT_TIMEOUT);

        assertThat(response)
                .failsWithin(AWAIT_TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("Tried u-1")
                .withMessageContaining("may have been processed");
    }

    @Test
    void noHedgeIsSentWhenNetworkInterceptorChangesHeaders() {
        HttpInstance fastInstance = users.start();

        CompletableFuture<String> response =
                startHedgedCall(users.client().newBuilder().addNetworkInterceptor(SENDS_USER));
        mayRespond.countDown();

        assertThat(response).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("slow");
        assertThat(fastInstance.requests()).isEmpty();
        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST SUCCESS");
    }

    @Test
    void unauthorizedHedgeDoesNotBeatFirstAttempt() {
        users.start(401);

        CompletableFuture<String> response = startHedgedCall(users.client().newBuilder());
        await().until(() -> users.inFlight() == 2 && users.attempts.size() == 1);
        mayRespond.countDown();

        assertThat(response).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("slow");
    }

    /** Starts a call as Alice, and lets the hedging delay pass. */
    private CompletableFuture<String> startHedgedCall(OkHttpClient.Builder client) {
        CompletableFuture<String> body = new CompletableFuture<>();
        TestedService.NEW_THREAD.execute(() -> {
            USER.set("alice");
            try (Response response =
                    client.build().newCall(TestedService.request().build()).execute()) {
                body.complete(response.body().string());
            } catch (IOException e) {
                body.completeExceptionally(e);
            }
        });
        await().until(() -> slowInstance.requests().size() == 1);
        time.advance(HEDGE_DELAY);
        return body;
    }
}
