package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.resilience4j.retry.RetryConfig;
import io.rollcall.call.CallAttempt;
import io.rollcall.call.CallRequest;
import io.rollcall.event.BulkheadCreatedEvent;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.RecordingObserver;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that every client reports a call to the observer exactly once, even if the call ends while it waits. */
@ParameterizedClass
@EnumSource(ObservedWaitsTest.Client.class)
class ObservedWaitsTest {
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(20);
    private static final Duration LONG_BACKOFF = Duration.ofHours(1);
    private static final String FAILURE = "failed ServiceCallException";
    private static final String TIMEOUT = "failed SocketTimeoutException";

    @AutoClose
    private static final MockRegistry REGISTRY = MockRegistry.start();

    @AutoClose
    private static final HttpInstance FIRST_INSTANCE = startFailingInstance("u-1");

    @AutoClose
    private static final HttpInstance SECOND_INSTANCE = startFailingInstance("u-2");

    enum Client {
        EXECUTE,
        ENQUEUE,
        SEND,
        SEND_ASYNC,
        CALL,
        CALL_ASYNC
    }

    private final Client client;
    private final RecordingObserver observer = new RecordingObserver();

    @AutoClose
    private final TcpProxy registryProxy = TcpProxy.to(REGISTRY.uri());

    private volatile IntSupplier queuedCalls = () -> 0;
    private Rollcall rollcall;

    ObservedWaitsTest(Client client) {
        this.client = client;
    }

    private static HttpInstance startFailingInstance(String id) {
        HttpInstance instance =
                HttpInstance.start("users", id, exchange -> HttpInstance.sendResponse(exchange, 503, "down"));
        REGISTRY.add("users", "http://" + instance.instance().build().authority());
        return instance;
    }

    @AfterEach
    void closeRollcall() {
        registryProxy.refuse();
        rollcall.close();
    }

    @Test
    void reportsFailureInLookup() {
        registryProxy.refuse();
        connect(policy -> {});

        startCall();

        assertOnlyResult(FAILURE);
    }

    @Test
    void reportsTimeoutInLookup() {
        registryProxy.stall();
        connect(policy -> policy.timeout(SHORT_TIMEOUT));

        startCall();

        assertOnlyResult(TIMEOUT);
    }

    @Test
    void reportsCancellationInLookup() {
        registryProxy.stall();
        connect(policy -> {});
        Runnable cancellation = startCall();
        await().until(() -> registryProxy.connections() > 0);

        cancellation.run();

        assertCancelled();
    }

    @Test
    void reportsFullQueue() {
        fillBulkhead(0);

        startCall();

        assertOnlyResult(FAILURE);
    }

    @Test
    void reportsTimeoutInQueue() {
        DiscoveredService users = fillBulkhead(1);
        users.setPolicy(users.policy().toBuilder().timeout(SHORT_TIMEOUT).build());

        startCall();

        assertOnlyResult(TIMEOUT);
    }

    @Test
    void reportsCancellationInQueue() {
        fillBulkhead(1);
        Runnable cancellation = startCall();
        await().until(() -> queuedCalls.getAsInt() == 1);

        cancellation.run();

        assertCancelled();
    }

    @Test
    void reportsFailureAfterBackoff() {
        connect(policy -> policy.retry(retry -> retry.attempts(2).backoff(SHORT_TIMEOUT, SHORT_TIMEOUT)));

        startCall();

        assertOnlyResult("responded 503");
        assertThat(observer.attempts()).hasSize(2);
    }

    @Test
    void reportsLastResponseIfBackoffWouldTimeOut() {
        connect(policy ->
                policy.timeout(Duration.ofMinutes(2)).retry(retry -> retry.backoff(LONG_BACKOFF, LONG_BACKOFF)));

        startCall();

        assertOnlyResult("responded 503");
        assertThat(observer.attempts()).hasSize(1);
    }

    @Test
    void reportsCancellationInBackoff() {
        connect(policy -> policy.retry(retry -> retry.backoff(LONG_BACKOFF, LONG_BACKOFF)));
        Runnable cancellation = startCall();
        await().until(() -> observer.attempts().size() == 1);

        cancellation.run();

        assertCancelled();
    }

    @Test
    void reportsFailureOfCustomStrategy() {
        connect(policy -> policy.strategy(new BrokenStrategy()));

        startCall();

        assertOnlyResult("failed ArithmeticException");
    }

    private void connect(Consumer<ServicePolicy.Builder> policy) {
        rollcall = LongTimeouts.builder(registryProxy.uri())
                .registryRetry(RetryConfig.custom().maxAttempts(1).build())
                .outgoingCallsTimeout(Duration.ZERO)
                .defaultPolicy(policy)
                .callObserver(observer)
                .listener(new InstrumentationListener() {
                    @Override
                    public void onBulkheadCreated(BulkheadCreatedEvent event) {
                        queuedCalls = event.queuedCalls();
                    }
                })
                .build();
    }

    /** Gives the bulkhead's only permit to a call that never completes. */
    private DiscoveredService fillBulkhead(int maxQueuedCalls) {
        connect(policy ->
                policy.bulkhead(bulkhead -> bulkhead.maxConcurrentCalls(1).maxQueuedCalls(maxQueuedCalls)));
        DiscoveredService users = rollcall.service("users");
        users.snapshot();
        users.callAsync(CallRequest.idempotent("block"), attempt -> new CompletableFuture<>());
        observer.calls().clear();
        return users;
    }

    /** A blocking call without a cancel method is interrupted instead, which may count as a failure. */
    private void assertCancelled() {
        assertOnlyResult(client == Client.SEND || client == Client.CALL ? "failed" : "failed CancellationException");
    }

    private void assertOnlyResult(String result) {
        await().untilAsserted(() ->
                assertThat(observer.callOutcomes()).singleElement().asString().startsWith(result));
        assertThat(observer.calls()).startsWith("begin users").containsOnlyOnce("begin users");
    }

    /** Starts a call, and returns the action with which a user of this client cancels the call. */
    private Runnable startCall() {
        Request okHttpRequest = new Request.Builder().url("http://users/").build();
        HttpRequest jdkRequest =
                HttpRequest.newBuilder(URI.create("http://users/")).build();
        CallRequest request = CallRequest.http("GET", "/");
        return switch (client) {
            case EXECUTE -> {
                Call call = rollcall.httpClient().newCall(okHttpRequest);
                startThread(() -> call.execute().body().string());
                yield call::cancel;
            }
            case ENQUEUE -> {
                Call call = rollcall.httpClient().newCall(okHttpRequest);
                call.enqueue(new DiscardingCallback());
                yield call::cancel;
            }
            case SEND ->
                startThread(() -> rollcall.javaHttpClient().send(jdkRequest, BodyHandlers.discarding()))::interrupt;
            case SEND_ASYNC ->
                cancellationOf(rollcall.javaHttpClient().sendAsync(jdkRequest, BodyHandlers.discarding()));
            case CALL ->
                startThread(() -> rollcall.service("users").call(request, ObservedWaitsTest::respond503))::interrupt;
            case CALL_ASYNC ->
                cancellationOf(rollcall.service("users")
                        .callAsync(request, attempt -> CompletableFuture.completedFuture(respond503(attempt))));
        };
    }

    private static Thread startThread(Callable<?> call) {
        Thread thread = new Thread(new FutureTask<>(call));
        thread.start();
        return thread;
    }

    private static Runnable cancellationOf(CompletableFuture<?> call) {
        return () -> call.cancel(true);
    }

    private static String respond503(CallAttempt attempt) {
        attempt.responded(503);
        return "down";
    }

    private static final class DiscardingCallback implements Callback {
        @Override
        public void onFailure(Call call, IOException e) {}

        @Override
        public void onResponse(Call call, Response response) {
            response.close();
        }
    }

    private static final class BrokenStrategy implements Strategy {
        @Override
        public String name() {
            return "broken";
        }

        @Override
        public Picker compile(Candidates candidates) {
            return request -> {
                throw new ArithmeticException("/ by zero");
            };
        }
    }
}
