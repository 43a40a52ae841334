package io.rollcall.internal.okhttp;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.internal.jdkclient.BalancedHttpClient;
import io.rollcall.internal.okhttp.request.CheckedBody;
import io.rollcall.model.Outcome;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import okhttp3.Call;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.AsyncTimeout;
import okio.Buffer;
import okio.BufferedSink;
import okio.ForwardingSink;
import okio.Okio;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client-specific details that a failed call reports. */
class CallFailureTest {

    private final VirtualScheduler time = new VirtualScheduler();

    @AutoClose
    private final TestedService users = TestedService.on(CallRuntime.virtual(time), policy -> policy);

    @Test
    void listsEachAttemptWithOutcomeAndDuration() {
        users.start(exchange -> {
            time.advance(Duration.ofMillis(40));
            exchange.getResponseHeaders().set(RollcallHeaders.REFUSED, "true");
            HttpInstance.sendResponse(exchange, 429, "full");
        });
        users.start().close();

        ServiceCallException failure = failureOf(users.client().newCall(TestedService.post("order")));

        assertThat(failure.attempts())
                .extracting(
                        attempt -> attempt.instance().id(),
                        ServiceCallException.Attempt::outcome,
                        attempt -> attempt.duration().toMillis())
                .containsExactly(tuple("u-1", Outcome.OVERLOADED, 40L), tuple("u-2", Outcome.CONNECTION_REFUSED, 0L));
        assertThat(failure.reason()).isEqualTo(Reason.CONNECT_FAILED);
        assertThat(failure.mayHaveBeenProcessed()).isFalse();
    }

    @Test
    void earlierAttemptMayHaveProcessedRequest() {
        users.start(HttpInstance::dropConnection);
        users.start().close();

        assertThat(failureOf(users.client().newCall(TestedService.request().build()))
                        .mayHaveBeenProcessed())
                .isTrue();
    }

    @Test
    void requestToTokenServerDoesNotMarkRefusedPostAsProcessed() {
        users.start().close();
        try (HttpInstance tokenServer = HttpInstance.start("tokens", "t-1")) {
            Request tokenRequest = new Request.Builder()
                    .url("http://" + tokenServer.instance().build().authority())
                    .build();
            OkHttpClient.Builder client = users.client().newBuilder();
            client.interceptors().add(0, chain -> {
                try {
                    return chain.proceed(chain.request());
                } catch (IOException e) {
                    chain.proceed(tokenRequest).close();
                    return chain.proceed(chain.request());
                }
            });

            ServiceCallException failure = failureOf(client.build().newCall(TestedService.post("order")));

            assertThat(failure.attempts())
                    .map(ServiceCallException.Attempt::outcome)
                    .containsExactly(Outcome.CONNECTION_REFUSED, Outcome.CONNECTION_REFUSED);
            assertThat(failure.mayHaveBeenProcessed()).isFalse();
        }
    }

    @Test
    void okHttpsCallTimeoutKeepsItsTypeAndCarriesDetails() {
        users.startHanging();
        Call call = users.client().newCall(TestedService.post("order"));
        call.timeout().timeout(300, TimeUnit.MILLISECONDS);

        Throwable thrown = catchThrowable(call::execute);

        assertThat(thrown).isInstanceOf(InterruptedIOException.class).hasMessage("timeout");
        assertThat(ServiceCallException.find(thrown).orElseThrow().reason()).isEqualTo(Reason.TIMEOUT);
    }

    /** The retry gets the remaining time on the virtual clock, so its timer fires before the timer of the call. */
    @Test
    void okHttpsCallTimeoutDuringRetryCarriesDetails() {
        Duration callTimeout = Duration.ofMinutes(10);
        users.start(exchange -> {
            time.advance(callTimeout.minusMillis(50));
            HttpInstance.dropConnection(exchange);
        });
        users.startHanging();
        OkHttpClient client =
                users.client().newBuilder().callTimeout(callTimeout).build();

        Throwable thrown = catchThrowable(client.newCall(TestedService.request().build())::execute);

        assertThat(thrown).isInstanceOf(InterruptedIOException.class).hasMessage("timeout");
        assertThat(ServiceCallException.find(thrown).orElseThrow().reason()).isEqualTo(Reason.TIMEOUT);
    }

    /** Late cancellations count against an instance, because a caller may give up on an unresponsive instance. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void longWaitCountsAgainstInstanceOnlyIfCallerIsInterrupted(boolean interrupted) {
        Stream.of(1, 2, 3).forEach(number -> users.start());
        OkHttpClient client = users.client()
                .newBuilder()
                .addNetworkInterceptor(chain -> {
                    time.advance(Duration.ofSeconds(1));
                    if (!interrupted) {
                        throw new IOException("The visitor has aborted the upload.");
                    }
                    Thread.currentThread().interrupt();
                    return chain.proceed(chain.request());
                })
                .build();

        for (int i = 0; i < 30; i++) {
            catchThrowable(client.newCall(TestedService.post("order"))::execute);
            assertThat(Thread.interrupted()).isEqualTo(interrupted);
        }

        assertThat(users.ejections.isEmpty())
                .as("no ejection in %s", users.ejections)
                .isNotEqualTo(interrupted);
    }

    @Test
    void jdkRequestTimeoutKeepsItsTypeAndCarriesDetails() {
        users.startHanging();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://users/"))
                .timeout(Duration.ofMillis(300))
                .build();

        assertThatThrownBy(() -> BalancedHttpClient.wrap(users.client()).send(request, BodyHandlers.discarding()))
                .isInstanceOf(HttpTimeoutException.class)
                .cause()
                .isInstanceOfSatisfying(
                        ServiceCallException.class, e -> assertThat(e.reason()).isEqualTo(Reason.TIMEOUT));
    }

    @Test
    void callTimeoutAfterResponseCarriesDetails() {
        users.start();
        OkHttpClient base = new OkHttpClient.Builder()
                .addInterceptor(chain -> {
                    Response response = chain.proceed(chain.request());
                    // Restart the call's timer with a limit that expires before this interceptor returns.
                    AsyncTimeout timer = (AsyncTimeout) chain.call().timeout();
                    timer.exit();
                    timer.timeout(1, TimeUnit.NANOSECONDS);
                    timer.enter();
                    await().until(chain.call()::isCanceled);
                    return response;
                })
                .build();

        Throwable thrown =
                catchThrowable(users.clients.newBalancedClient(base).newCall(TestedService.post("order"))::execute);

        assertThat(thrown).isInstanceOf(InterruptedIOException.class).hasMessage("timeout");
        assertThat(ServiceCallException.find(thrown)).hasValueSatisfying(failure -> {
            assertThat(failure.reason()).isEqualTo(Reason.TIMEOUT);
            assertThat(failure.mayHaveBeenProcessed()).isTrue();
        });
    }

    @Test
    void closingAfterResponseCarriesDetails() {
        users.start();
        OkHttpClient.Builder client = users.client().newBuilder();
        client.interceptors().add(0, chain -> {
            Response response = chain.proceed(chain.request());
            users.clients.close();
            return response;
        });

        Throwable thrown = catchThrowable(client.build().newCall(TestedService.post("order"))::execute);

        assertThat(ServiceCallException.find(thrown).orElseThrow().reason()).isEqualTo(Reason.CLOSED);
    }

    @Test
    void jdkRequestTimeoutBeforeBalancingCarriesDetails() {
        HttpInstance instance = users.start();
        OkHttpClient base = new OkHttpClient.Builder()
                .addInterceptor(chain -> {
                    await().until(chain.call()::isCanceled);
                    return chain.proceed(chain.request());
                })
                .build();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://users/"))
                .timeout(Duration.ofMillis(1))
                .build();

        Throwable thrown = catchThrowable(() -> BalancedHttpClient.wrap(users.clients.newBalancedClient(base))
                .send(request, BodyHandlers.discarding()));

        assertThat(thrown).isInstanceOf(HttpTimeoutException.class);
        assertThat(ServiceCallException.find(thrown).orElseThrow().reason()).isEqualTo(Reason.TIMEOUT);
        assertThat(instance.requests()).isEmpty();
    }

    @Test
    void cancelledCallHasNoServiceCallException() {
        HttpInstance hangingInstance = users.startHanging();
        Call call = users.client().newCall(TestedService.post("order"));
        CompletableFuture<Throwable> thrown =
                CompletableFuture.supplyAsync(() -> catchThrowable(call::execute), TestedService.NEW_THREAD);
        await().until(() -> hangingInstance.requests().size() == 1);

        call.cancel();

        assertThat(thrown)
                .succeedsWithin(AWAIT_TIMEOUT)
                .satisfies(e -> assertThat(ServiceCallException.find(e)).isEmpty());
    }

    @Test
    void brokenUploadDoesNotPileUpInBodyThatIgnoresExceptions() throws IOException {
        AtomicLong bufferedBytes = new AtomicLong();
        RequestBody export = new RequestBody() {
            @Override
            public @Nullable MediaType contentType() {
                return null;
            }

            @Override
            public void writeTo(BufferedSink sink) {
                PrintWriter out = new PrintWriter(sink.outputStream(), false, StandardCharsets.UTF_8);
                Stream.generate(() -> "x".repeat(1_000)).limit(1_000).forEach(out::println);
                bufferedBytes.set(sink.getBuffer().size());
            }
        };
        Request request = TestedService.request().post(export).build();
        RequestBody checkedBody = Objects.requireNonNull(
                CheckedBody.wrapIfNeeded(request, users.client().newCall(request))
                        .body());
        BufferedSink brokenSink = Okio.buffer(new ForwardingSink(Okio.blackhole()) {
            @Override
            public void write(Buffer source, long byteCount) throws IOException {
                throw new IOException("Broken pipe");
            }
        });

        checkedBody.writeTo(brokenSink);

        assertThat(bufferedBytes).hasValueLessThan(20_000);
    }

    private static ServiceCallException failureOf(Call call) {
        return ServiceCallException.find(catchThrowable(call::execute)).orElseThrow();
    }
}
