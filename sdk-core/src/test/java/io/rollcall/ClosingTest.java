package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.util.concurrent.CompletableFuture.runAsync;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what {@code Rollcall.close()} waits for, and what happens if its caller stops waiting. */
class ClosingTest {
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    private final MockRegistry registry = MockRegistry.start();
    private final Semaphore responsePermits = new Semaphore(0);
    private final HttpInstance slowInstance = HttpInstance.start("slow", "s-1", exchange -> {
        boolean released = responsePermits.tryAcquire();
        for (int i = 0; !released && i < AWAIT_TIMEOUT.toSeconds(); i++) {
            released = awaitPermit();
        }
        HttpInstance.sendResponse(exchange, 200, "s-1");
    });

    private Rollcall connect(Duration outgoingCallsTimeout) {
        return Rollcall.builder()
                .registry("static:slow=" + slowInstance.instance().build().authority())
                .outgoingCallsTimeout(outgoingCallsTimeout)
                .build();
    }

    private boolean awaitPermit() {
        try {
            return responsePermits.tryAcquire(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            return true; // The test is over.
        }
    }

    @AfterEach
    void tearDown() {
        slowInstance.close();
        registry.close();
    }

    @ParameterizedTest(name = "calls go on while the process ends, and new ones are made: {0}")
    @EnumSource(Client.class)
    void closeWaitsForCallsInFlight(Client client) throws Exception {
        Rollcall rollcall = connect(AWAIT_TIMEOUT);
        CompletableFuture<String> first = supplyAsync(() -> client.get(rollcall), NEW_THREAD);
        await().until(() -> slowInstance.requests().size() == 1);

        CompletableFuture<Void> closeFuture = runAsync(rollcall::close, NEW_THREAD);
        await().during(Duration.ofMillis(300)).until(() -> !closeFuture.isDone());
        CompletableFuture<String> second = supplyAsync(() -> client.get(rollcall), NEW_THREAD);
        await().until(() -> slowInstance.requests().size() == 2);
        responsePermits.release(2);

        assertThat(first).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("s-1");
        assertThat(second).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("s-1");
        assertThat(closeFuture).succeedsWithin(AWAIT_TIMEOUT);
    }

    @Test
    void deliversJdkClientResponseAfterClientThreadsExit() {
        Rollcall rollcall = connect(AWAIT_TIMEOUT);
        Executor executor = rollcall.javaHttpClient().executor().orElseThrow();

        rollcall.close();

        assertThat(supplyAsync(() -> "s-1", executor))
                .succeedsWithin(AWAIT_TIMEOUT)
                .isEqualTo("s-1");
    }

    @Test
    void closeCancelsCallsAfterTimeout() {
        Rollcall rollcall = connect(Duration.ZERO);
        CompletableFuture<String> call = supplyAsync(() -> Client.BUILT_IN.get(rollcall), NEW_THREAD);
        await().until(() -> slowInstance.requests().size() == 1);

        rollcall.close();

        assertThat(call).failsWithin(AWAIT_TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void timeoutEndsCallThatOutlivesClose(boolean isAttemptTimeout) {
        Rollcall rollcall = connect(Duration.ZERO);
        Duration timeout = Duration.ofSeconds(2);
        ServicePolicy.Builder policy = ServicePolicy.builder();
        rollcall.service("slow").awaitInstances(1, AWAIT_TIMEOUT);
        rollcall.service("slow")
                .setPolicy((isAttemptTimeout ? policy.attemptTimeout(timeout) : policy.timeout(timeout)).build());
        OkHttpClient client = rollcall.httpClient(
                new OkHttpClient.Builder().readTimeout(Duration.ZERO).build());
        CompletableFuture<Throwable> failure = supplyAsync(() -> catchThrowable(() -> fetchBody(client)), NEW_THREAD);
        await().until(() -> slowInstance.requests().size() == 1 || failure.isDone());

        rollcall.close();

        assertThat(failure).succeedsWithin(AWAIT_TIMEOUT.dividedBy(2)).isInstanceOf(IOException.class);
    }

    @Test
    void closeWaitsForCallThatStartedAfterPreparation() {
        Rollcall rollcall = connect(AWAIT_TIMEOUT);
        rollcall.prepareToClose();
        CompletableFuture<String> call = supplyAsync(() -> Client.JDK.get(rollcall), NEW_THREAD);
        await().until(() -> slowInstance.requests().size() == 1);

        CompletableFuture<Void> closeFuture = runAsync(rollcall::close, NEW_THREAD);
        await().during(Duration.ofMillis(300)).until(() -> !closeFuture.isDone());
        responsePermits.release();

        assertThat(call).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("s-1");
        assertThat(closeFuture).succeedsWithin(AWAIT_TIMEOUT);
    }

    @Test
    void closeDoesNotWaitAgainIfPreparationUsedUpTimeout() {
        VirtualScheduler time = new VirtualScheduler();
        Rollcall rollcall = Rollcall.builder()
                .registry("static:slow=" + slowInstance.instance().build().authority())
                .outgoingCallsTimeout(Duration.ofHours(1))
                .clock(time)
                .build();
        CompletableFuture<String> call = supplyAsync(() -> Client.JDK.get(rollcall), NEW_THREAD);
        await().until(() -> slowInstance.requests().size() == 1);
        CompletableFuture<Void> preparation = runAsync(rollcall::prepareToClose, NEW_THREAD);
        await().until(() -> {
            time.advance(Duration.ofHours(1));
            return preparation.isDone();
        });
        assertThat(call).isNotDone();

        assertThat(runAsync(rollcall::close, NEW_THREAD)).succeedsWithin(AWAIT_TIMEOUT);

        assertThat(call).failsWithin(AWAIT_TIMEOUT);
    }

    /** Fault: The thread that calls {@code close()} is interrupted, and the instances stay registered (samza#519). */
    @Test
    void interruptedCloseReturnsImmediatelyAndStillDeregisters() {
        Rollcall rollcall = LongTimeouts.connect(registry.uri());
        Registration registration = rollcall.register(
                ServiceInstance.named("orders").host("127.0.0.1").port(9).build());
        registration.awaitUp(AWAIT_TIMEOUT);

        Thread.currentThread().interrupt();
        rollcall.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(registration.state().isTerminal()).isFalse();
        await().until(() -> registration.state() == State.CLOSED);
        assertThat(registry.instances("orders")).isEmpty();
    }

    /** The clients that make balanced calls. */
    enum Client {
        BUILT_IN {
            @Override
            String send(Rollcall rollcall) throws IOException {
                return fetchBody(rollcall.httpClient());
            }
        },
        DERIVED {
            private final OkHttpClient base = new OkHttpClient();

            @Override
            String send(Rollcall rollcall) throws IOException {
                return fetchBody(rollcall.httpClient(base));
            }
        },
        JDK {
            @Override
            String send(Rollcall rollcall) throws IOException, InterruptedException {
                return fetchBody(rollcall.javaHttpClient(), URI.create("http://slow/"));
            }
        },
        THIRD_PARTY {
            private final HttpClient plainClient = HttpClient.newHttpClient();

            @Override
            String send(Rollcall rollcall) throws IOException, InterruptedException {
                return rollcall.service("slow")
                        .call(
                                CallRequest.http("GET", "/"),
                                attempt -> fetchBody(
                                        plainClient,
                                        URI.create(
                                                "http://" + attempt.instance().authority())));
            }
        };

        abstract String send(Rollcall rollcall) throws IOException, InterruptedException;

        String get(Rollcall rollcall) {
            try {
                return send(rollcall);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private static String fetchBody(OkHttpClient client) throws IOException {
        Request request = new Request.Builder().url("http://slow/").build();
        try (Response response = client.newCall(request).execute()) {
            return response.body().string();
        }
    }

    private static String fetchBody(HttpClient client, URI uri) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                .body();
    }
}
