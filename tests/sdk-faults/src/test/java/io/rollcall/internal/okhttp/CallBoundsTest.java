package io.rollcall.internal.okhttp;

import static io.rollcall.testing.process.RealTime.sleep;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.internal.jdkclient.BalancedHttpClient;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that timeouts and cancellation through OkHttp's API apply to the whole call, across all attempts. */
class CallBoundsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int ATTEMPTS = 8;

    @AutoClose
    private TestedService users = TestedService.onRealTime();

    enum Bound {
        CALL_TIMEOUT {
            @Override
            Call newCall(OkHttpClient client) {
                return client.newBuilder()
                        .callTimeout(TIMEOUT)
                        .build()
                        .newCall(TestedService.request().build());
            }
        },
        TIMEOUT_OF_THE_CALL {
            @Override
            Call newCall(OkHttpClient client) {
                Call call = client.newCall(TestedService.request().build());
                call.timeout().timeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                return call;
            }
        },
        DEADLINE_OF_THE_CALL {
            @Override
            Call newCall(OkHttpClient client) {
                Call call = client.newCall(TestedService.request().build());
                call.timeout().deadline(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                return call;
            }
        };

        abstract Call newCall(OkHttpClient client);
    }

    /**
     * Fault: The caller's timeout restarts for each attempt, or is ignored (OkHttp's timeouts and cancellation across
     * several attempts).
     */
    @ParameterizedTest
    @EnumSource(Bound.class)
    void callTimeoutSpansAllAttempts(Bound bound) {
        usePolicy(policy -> policy.retry(retry -> retry.attempts(ATTEMPTS)).attemptTimeout(Duration.ofMillis(400)));
        startHanging();

        assertThat(failureOf(bound.newCall(users.client())))
                .isInstanceOf(InterruptedIOException.class)
                .hasMessage("timeout");

        assertThat(users.attempts.size()).as("attempts of 0.4 s in 1 s").isBetween(1, 3);
    }

    @ParameterizedTest
    @EnumSource(Bound.class)
    void callTimeoutCoversResponseBody(Bound bound) {
        users.start(503);
        users.start(this::sendHalfAndHang);

        Throwable failure = failureOf(bound.newCall(users.client()));

        assertThat(failure).isInstanceOf(InterruptedIOException.class);
        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST GATEWAY_ERROR", "u-2 RETRY SUCCESS");
    }

    @Test
    void callTimeoutSpansRedirects() {
        users.start(exchange -> {
            if (exchange.getRequestURI().getPath().equals("/")) {
                sleep(Duration.ofMillis(600));
                exchange.getResponseHeaders().set("Location", "/on");
                HttpInstance.sendResponse(exchange, 302, "");
            } else {
                sendHalfAndHang(exchange);
            }
        });
        long start = TimeSource.system().nanoTime();

        assertThat(failureOf(Bound.CALL_TIMEOUT.newCall(users.client()))).isInstanceOf(InterruptedIOException.class);

        assertThat(Duration.ofNanos(TimeSource.system().nanoTime() - start)).isLessThan(TIMEOUT.plusMillis(500));
    }

    @Test
    void derivedClientReadTimeoutAppliesPerAttempt() throws IOException {
        users.startHanging();
        users.startHanging();
        users.start();
        OkHttpClient derivedClient =
                users.client().newBuilder().readTimeout(Duration.ofMillis(300)).build();

        try (Response response =
                derivedClient.newCall(TestedService.request().build()).execute()) {
            assertThat(response.body().string()).isEqualTo("u-3");
        }
        assertThat(users.attemptSummaries())
                .containsExactly("u-1 FIRST TIMEOUT", "u-2 RETRY TIMEOUT", "u-3 RETRY SUCCESS");
    }

    @Test
    void jdkRequestTimeoutSpansAllAttempts() {
        usePolicy(policy -> policy.retry(retry -> retry.attempts(ATTEMPTS)).attemptTimeout(Duration.ofMillis(400)));
        startHanging();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://users/"))
                .timeout(TIMEOUT)
                .build();

        CompletableFuture<?> response =
                BalancedHttpClient.wrap(users.client()).sendAsync(request, BodyHandlers.ofString());

        assertThat(response)
                .failsWithin(AWAIT_TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(HttpTimeoutException.class);
        await().until(() -> users.inFlight() == 0);
        assertThat(users.attempts.size()).as("attempts of 0.4 s in 1 s").isBetween(1, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cancelledCallMakesNoFurtherAttempt(boolean hasAttemptTimeout) {
        configureAttemptTimeout(hasAttemptTimeout);
        HttpInstance hangingInstance = users.startHanging();
        HttpInstance other = users.start();
        Call call = users.client().newCall(TestedService.request().build());
        CompletableFuture<Throwable> failure =
                CompletableFuture.supplyAsync(() -> failureOf(call), TestedService.NEW_THREAD);
        await().until(() -> hangingInstance.requests().size() == 1);

        call.cancel();

        assertThat(failure).succeedsWithin(AWAIT_TIMEOUT).isInstanceOf(IOException.class);
        assertThat(users.outcomes).containsExactly(Outcome.CANCELLED);
        assertThat(other.requests()).isEmpty();
    }

    @Test
    void interruptAbortsWaitForResponse() throws InterruptedException {
        HttpInstance hangingInstance = users.startHanging();
        HttpInstance other = users.start();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Thread caller = new Thread(() -> failure.complete(
                failureOf(users.client().newCall(TestedService.request().build()))));
        caller.start();
        await().until(() -> hangingInstance.requests().size() == 1);

        caller.interrupt();

        assertThat(failure).succeedsWithin(AWAIT_TIMEOUT).isInstanceOf(InterruptedIOException.class);
        assertThat(users.outcomes).containsExactly(Outcome.CANCELLED);
        assertThat(other.requests()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX) // Linux ignores connection attempts if the backlog is full.
    void interruptWhileConnectingThrowsIoException() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                SocketChannel first = SocketChannel.open(server.getLocalSocketAddress());
                SocketChannel second = SocketChannel.open(server.getLocalSocketAddress())) {
            assertThat(List.of(first, second)).allMatch(SocketChannel::isConnected);
            users.addInstance(ServiceInstance.named("users")
                    .host("127.0.0.1")
                    .port(server.getLocalPort())
                    .build());
            CompletableFuture<Throwable> failure = new CompletableFuture<>();
            AtomicBoolean interrupted = new AtomicBoolean();
            OkHttpClient client = users.client()
                    .newBuilder()
                    .addInterceptor(CallBoundsTest::proceedAndAwaitConnectFailure)
                    .build();
            Thread caller = new Thread(() -> {
                Throwable thrown =
                        catchThrowable(client.newCall(TestedService.request().build())::execute);
                interrupted.set(Thread.currentThread().isInterrupted());
                failure.complete(thrown);
            });
            caller.start();
            await().until(() -> caller.getState() == Thread.State.TIMED_WAITING);

            caller.interrupt();

            assertThat(failure).succeedsWithin(AWAIT_TIMEOUT).isInstanceOf(InterruptedIOException.class);
            assertThat(interrupted).isTrue();
            assertThat(users.outcomes).containsExactly(Outcome.CANCELLED);
        }
    }

    /** After an interrupt, OkHttp aborts the connect on another thread, which reports a failure sooner or later. */
    private static Response proceedAndAwaitConnectFailure(Interceptor.Chain chain) throws IOException {
        CompletableFuture<Void> connectFailure = new CompletableFuture<>();
        chain.call().addEventListener(new EventListener() {
            @Override
            public void connectFailed(
                    Call call, InetSocketAddress address, Proxy proxy, Protocol protocol, IOException e) {
                connectFailure.complete(null);
            }
        });
        try {
            return chain.proceed(chain.request());
        } finally {
            connectFailure.join();
        }
    }

    @Test
    void interruptDuringBackoffAbortsCall() throws InterruptedException {
        usePolicy(policy -> policy.retry(retry -> retry.backoff(Duration.ofHours(1), Duration.ofHours(1))));
        HttpInstance first = users.start(503);
        users.start();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Thread caller = new Thread(() -> failure.complete(
                failureOf(users.client().newCall(TestedService.request().build()))));
        caller.start();
        await().until(() ->
                caller.getState() == Thread.State.WAITING && first.requests().size() == 1);

        caller.interrupt();

        assertThat(failure).succeedsWithin(AWAIT_TIMEOUT).isInstanceOf(InterruptedIOException.class);
        assertThat(users.inFlight()).isZero();
        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST GATEWAY_ERROR");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptAbortsCallOnVirtualThread(boolean hasAttemptTimeout) throws Exception {
        configureAttemptTimeout(hasAttemptTimeout);
        HttpInstance hangingInstance = users.startHanging();
        HttpInstance other = users.start();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Thread caller = Thread.startVirtualThread(() -> failure.complete(
                failureOf(users.client().newCall(TestedService.request().build()))));
        await().until(() -> hangingInstance.requests().size() == 1);

        caller.interrupt();

        assertThat(failure).succeedsWithin(AWAIT_TIMEOUT).isInstanceOf(IOException.class);
        await().untilAsserted(() -> assertThat(users.outcomes).containsExactly(Outcome.CANCELLED));
        assertThat(other.requests()).isEmpty();
    }

    private void startHanging() {
        for (int i = 0; i < ATTEMPTS; i++) {
            users.startHanging();
        }
    }

    /** Sends the first half of a response, then hangs. */
    private void sendHalfAndHang(HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, 2);
        exchange.getResponseBody().write('1');
        exchange.getResponseBody().flush();
        users.hang();
    }

    private static Throwable failureOf(Call call) {
        try (Response response = call.execute()) {
            return new AssertionError("answered: " + response.body().string());
        } catch (IOException e) {
            return e;
        }
    }

    private void configureAttemptTimeout(boolean hasAttemptTimeout) {
        usePolicy(policy -> policy.attemptTimeout(hasAttemptTimeout ? Duration.ofHours(1) : null));
    }

    private void usePolicy(UnaryOperator<ServicePolicy.Builder> policy) {
        users.close();
        users = TestedService.on(CallRuntime.real(), policy);
    }
}
