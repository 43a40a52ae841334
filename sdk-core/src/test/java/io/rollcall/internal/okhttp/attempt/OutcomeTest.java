package io.rollcall.internal.okhttp.attempt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpHandler;
import io.rollcall.http.ServiceCallException;
import io.rollcall.internal.okhttp.BalancedClients;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the outcomes that are reported to the load balancer. */
class OutcomeTest {

    private final List<Outcome> outcomes = new CopyOnWriteArrayList<>();
    private final LoadBalancer balancer = LoadBalancer.builder("users")
            .randomness(Randomness.seeded(1))
            .listener(new EventRecorder())
            .build();
    private final BalancedClients clients =
            new BalancedClients(service -> balancer, CallRuntime.names(), CallRuntime.real(), CallRuntime.config());
    private final CountDownLatch hangLatch = new CountDownLatch(1);
    private HttpInstance instance = HttpInstance.start("users", "u-1");

    @AfterEach
    void tearDown() {
        clients.close();
        instance.close();
    }

    @ParameterizedTest
    @CsvSource({"200,SUCCESS", "400,CLIENT_ERROR", "404,CLIENT_ERROR", "500,SERVER_ERROR", "503,GATEWAY_ERROR"})
    void mapsStatusToOutcome(int status, Outcome outcome) throws IOException {
        serve(exchange -> HttpInstance.sendResponse(exchange, status, ""));

        call().execute().close();

        assertThat(outcomes).containsExactly(outcome);
    }

    @Test
    void reportsCancelledCallAsCancelled() {
        serve(exchange -> hang());
        Call call = call();
        call.enqueue(new NoOpCallback());
        await().until(() -> instance.requests().size() == 1);

        call.cancel();

        await().untilAsserted(() -> assertThat(outcomes).containsExactly(Outcome.CANCELLED));
    }

    @Test
    void reportsCallTimeoutAsTimeout() {
        serve(exchange -> hang());
        OkHttpClient shortTimeoutClient = clients.builtInClient()
                .newBuilder()
                .callTimeout(Duration.ofSeconds(2))
                .build();

        Throwable thrown = catchThrowable(shortTimeoutClient.newCall(request())::execute);

        assertThat(thrown).isInstanceOf(IOException.class);
        assertThat(ServiceCallException.find(thrown).orElseThrow().attempts())
                .map(ServiceCallException.Attempt::outcome)
                .containsExactly(Outcome.TIMEOUT);
        assertThat(outcomes).containsExactly(Outcome.TIMEOUT);
    }

    @Test
    void doesNotRetryAfterInterrupt() throws IOException {
        balancer.update(List.of(instance.instance().build()));
        call().execute().close();

        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> call().execute())
                .isInstanceOf(InterruptedIOException.class)
                .isNotInstanceOf(SocketTimeoutException.class);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(outcomes).containsExactly(Outcome.SUCCESS, Outcome.CANCELLED);
    }

    @Test
    void doesNotRetryPostAfterReadTimeout() {
        serve(exchange -> hang());
        OkHttpClient shortTimeoutClient = clients.builtInClient()
                .newBuilder()
                .readTimeout(Duration.ofMillis(300))
                .build();

        assertThatThrownBy(() ->
                        shortTimeoutClient.newCall(TestedService.post("order")).execute())
                .isInstanceOf(SocketTimeoutException.class);

        assertThat(outcomes).containsExactly(Outcome.TIMEOUT);
        await().until(() -> instance.requests().size() == 1);
    }

    @Test
    void asynchronousCallsAreBalancedToo() {
        balancer.update(List.of(instance.instance().build()));

        for (int i = 0; i < 20; i++) {
            call().enqueue(new NoOpCallback());
        }

        await().untilAsserted(() -> assertThat(outcomes).hasSize(20).containsOnly(Outcome.SUCCESS));
    }

    private void hang() throws IOException {
        try {
            hangLatch.await();
        } catch (InterruptedException e) {
            throw new IOException("The test is over.", e);
        }
    }

    private void serve(HttpHandler handler) {
        instance.close();
        instance = HttpInstance.start("users", "u-1", handler);
        balancer.update(List.of(instance.instance().build()));
    }

    private Call call() {
        return clients.builtInClient().newCall(request());
    }

    private static Request request() {
        return new Request.Builder().url("http://users/").build();
    }

    private final class EventRecorder implements LoadBalancerListener {
        @Override
        public void onFinished(ServiceInstance target, Outcome outcome) {
            outcomes.add(outcome);
        }
    }

    private static final class NoOpCallback implements Callback {
        @Override
        public void onFailure(Call call, IOException e) {}

        @Override
        public void onResponse(Call call, Response response) {
            response.close();
        }
    }
}
