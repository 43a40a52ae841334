package io.rollcall.internal.okhttp.caller;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.rollcall.call.Deadline;
import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.policy.Bulkhead;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Dispatcher;
import okhttp3.OkHttpClient;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests calls to a service whose only bulkhead permit is held by a hanging call. */
class QueuedCallTest {
    private static final Bulkhead SINGLE_PERMIT =
            Bulkhead.builder().maxConcurrentCalls(1).build();

    private final VirtualScheduler time = new VirtualScheduler();

    @AutoClose
    private final TestedService users =
            TestedService.on(CallRuntime.virtual(time), policy -> policy.bulkhead(SINGLE_PERMIT));

    private final HttpInstance hangingInstance = users.startHanging();
    private final OkHttpClient client = users.client();
    private final Call permitHolder = newCall();

    QueuedCallTest() {
        enqueue(permitHolder);
        await().until(() -> hangingInstance.requests().size() == 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queuedCallFailsAtItsTimeout(boolean blocking) {
        updatePolicy(policy -> policy.timeout(Duration.ofSeconds(1)));
        CompletableFuture<Throwable> queuedCall = start(blocking);
        awaitQueued();

        time.advance(Duration.ofSeconds(1));

        assertThat(queuedCall).succeedsWithin(AWAIT_TIMEOUT).isInstanceOf(SocketTimeoutException.class);
        ServiceCallException failure =
                ServiceCallException.find(queuedCall.join()).orElseThrow();
        assertThat(failure.reason()).isEqualTo(Reason.TIMEOUT);
        assertThat(failure.mayHaveBeenProcessed()).isFalse();
        assertThat(hangingInstance.requests()).hasSize(1);
    }

    @Test
    void explainsCallTimeoutThatExpiresBeforeRejectionIsDelivered() {
        updatePolicy(
                policy -> policy.bulkhead(limits -> limits.maxConcurrentCalls(1).maxQueuedCalls(0)));
        OkHttpClient.Builder builder = client.newBuilder().callTimeout(Duration.ofMillis(1));
        builder.interceptors().add(0, chain -> {
            await().until(chain.call()::isCanceled);
            return chain.proceed(chain.request());
        });

        assertThat(reason(
                        enqueue(builder.build().newCall(TestedService.request().build()))))
                .isEqualTo(Reason.TIMEOUT);
    }

    @Test
    void timeInQueueCountsTowardTimeout() {
        updatePolicy(policy -> policy.timeout(Duration.ofSeconds(1)));
        enqueue(newCall());
        time.advance(Duration.ofMillis(700));

        permitHolder.cancel();

        await().until(() -> hangingInstance.requests().size() == 2);
        assertThat(hangingInstance.requests().get(1).getRequestHeaders().getFirst(Deadline.HEADER))
                .isEqualTo("300");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void timeoutAfterLongWaitInQueueDoesNotCountAgainstInstance(boolean blocking) {
        updatePolicy(policy -> policy.timeout(Duration.ofSeconds(1)));
        CompletableFuture<Throwable> queuedCall = start(blocking);
        awaitQueued();
        time.advance(Duration.ofMillis(700));
        permitHolder.cancel();
        await().until(() -> hangingInstance.requests().size() == 2);

        time.advance(Duration.ofMillis(300));

        assertThat(reason(queuedCall)).isEqualTo(Reason.TIMEOUT);
        assertThat(users.outcomes).containsOnly(Outcome.CANCELLED);
    }

    @Test
    void rejectedCallFailsImmediately() {
        updatePolicy(policy ->
                policy.bulkhead(SINGLE_PERMIT.toBuilder().maxQueuedCalls(0).build()));

        assertThat(reason(enqueue(newCall()))).isEqualTo(Reason.BULKHEAD_FULL);
        assertThatThrownBy(newCall()::execute)
                .isInstanceOfSatisfying(
                        ServiceCallException.class, e -> assertThat(e.reason()).isEqualTo(Reason.BULKHEAD_FULL));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://localhost/", "http://placeholder/"})
    void limitAppliesIfInterceptorChoosesService(String placeholder) {
        updatePolicy(policy ->
                policy.bulkhead(SINGLE_PERMIT.toBuilder().maxQueuedCalls(0).build()));
        OkHttpClient rewritingClient = users.clients.newBalancedClient(new OkHttpClient.Builder()
                .addInterceptor(chain -> chain.proceed(TestedService.request().build()))
                .build());

        Call call =
                rewritingClient.newCall(TestedService.request().url(placeholder).build());

        assertThat(reason(enqueue(call))).isEqualTo(Reason.BULKHEAD_FULL);
    }

    @Test
    @Tag("extended")
    void callsToManyExternalHostsShareOneLimit() {
        AtomicInteger threads = new AtomicInteger();
        ExecutorService executor = new ScheduledThreadPoolExecutor(0) {
            @Override
            public void execute(Runnable call) {
                threads.incrementAndGet();
            }
        };
        OkHttpClient crawler = users.clients.newBalancedClient(
                new OkHttpClient.Builder().dispatcher(new Dispatcher(executor)).build());

        for (int host = 0; host < 5_000; host++) {
            enqueue(crawler.newCall(
                    TestedService.request().url("http://h" + host + ".invalid/").build()));
        }

        assertThat(threads).hasValue(1_024);
    }

    @Test
    void cancelledCallLeavesQueue() {
        Call call = newCall();
        CompletableFuture<Throwable> queuedCall = enqueue(call);

        call.cancel();

        assertThat(queuedCall)
                .succeedsWithin(AWAIT_TIMEOUT)
                .satisfies(e -> assertThat(ServiceCallException.find(e)).isEmpty());
        assertThat(users.clients.environment().bulkheads().queuedCalls("users")).isZero();
    }

    @Test
    void closingFailsQueuedAndLaterCalls() {
        CompletableFuture<Throwable> queuedCall = enqueue(newCall());

        users.clients.close();

        assertThat(reason(queuedCall)).isEqualTo(Reason.CLOSED);
        assertThat(reason(enqueue(newCall()))).isEqualTo(Reason.CLOSED);
    }

    @Test
    void callsContinueAfterLibraryShutsDownExecutor() {
        client.dispatcher().executorService().shutdown();

        permitHolder.cancel();
        enqueue(newCall());

        await().until(() -> hangingInstance.requests().size() == 2);
    }

    private CompletableFuture<Throwable> start(boolean blocking) {
        return blocking
                ? CompletableFuture.supplyAsync(() -> catchThrowable(newCall()::execute), TestedService.NEW_THREAD)
                : enqueue(newCall());
    }

    private void awaitQueued() {
        await().until(() -> users.clients.environment().bulkheads().queuedCalls("users") == 1);
    }

    private void updatePolicy(UnaryOperator<ServicePolicy.Builder> change) {
        users.balancer.setPolicy(
                change.apply(users.balancer.policy().toBuilder()).build());
    }

    private Call newCall() {
        return client.newCall(TestedService.request().build());
    }

    private static Reason reason(CompletableFuture<Throwable> failure) {
        assertThat(failure).succeedsWithin(AWAIT_TIMEOUT);
        return ServiceCallException.find(failure.join()).orElseThrow().reason();
    }

    private static CompletableFuture<Throwable> enqueue(Call call) {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        call.enqueue(new Callback() {
            @Override
            public void onFailure(Call failedCall, IOException e) {
                failure.complete(e);
            }

            @Override
            public void onResponse(Call completedCall, Response response) {
                response.close();
                failure.completeExceptionally(new AssertionError("There was a response."));
            }
        });
        return failure;
    }
}
