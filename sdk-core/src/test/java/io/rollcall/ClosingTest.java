package io.rollcall;

import static java.util.concurrent.CompletableFuture.runAsync;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.call.CallRequest;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import io.rollcall.testing.HttpInstance;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what {@code Rollcall.close()} waits for, and what happens if its caller stops waiting. */
class ClosingTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Executor OWN_THREAD = task -> new Thread(task).start();

    private final MockRegistry registry = MockRegistry.start();
    private final Semaphore answers = new Semaphore(0);
    private final HttpInstance slow = HttpInstance.start("slow", "s-1", exchange -> {
        boolean told = answers.tryAcquire();
        for (int i = 0; !told && i < SOON.toSeconds(); i++) {
            told = answered();
        }
        HttpInstance.answer(exchange, 200, "s-1");
    });

    private Rollcall connected(Duration outgoingCallsTimeout) {
        return Rollcall.builder()
                .registry("static:slow=" + slow.instance().build().authority())
                .outgoingCallsTimeout(outgoingCallsTimeout)
                .build();
    }

    private boolean answered() {
        try {
            return answers.tryAcquire(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            return true; // The test is over.
        }
    }

    @AfterEach
    void end() {
        slow.close();
        registry.close();
    }

    @ParameterizedTest(name = "calls go on while the process ends, and new ones are made: {0}")
    @Tag("F62")
    @EnumSource(Client.class)
    void closeWaitsForCallsInFlight(Client client) throws Exception {
        Rollcall rollcall = connected(SOON);
        CompletableFuture<String> first = supplyAsync(() -> client.get(rollcall), OWN_THREAD);
        await().atMost(SOON).until(() -> slow.requests().size() == 1);

        CompletableFuture<Void> closing = runAsync(rollcall::close, OWN_THREAD);
        await().during(Duration.ofMillis(300)).atMost(SOON).until(() -> !closing.isDone());
        CompletableFuture<String> next = supplyAsync(() -> client.get(rollcall), OWN_THREAD);
        await().atMost(SOON).until(() -> slow.requests().size() == 2);
        answers.release(2);

        assertThat(first).succeedsWithin(SOON).isEqualTo("s-1");
        assertThat(next).succeedsWithin(SOON).isEqualTo("s-1");
        assertThat(closing).succeedsWithin(SOON);
    }

    @Test
    @Tag("F62")
    void deliversJdkClientResponseAfterClientThreadsExit() {
        Rollcall rollcall = connected(SOON);
        Executor threads = rollcall.javaHttpClient().executor().orElseThrow();

        rollcall.close();

        assertThat(supplyAsync(() -> "s-1", threads)).succeedsWithin(SOON).isEqualTo("s-1");
    }

    @Test
    void closeCancelsCallsAfterTimeout() {
        Rollcall rollcall = connected(Duration.ZERO);
        CompletableFuture<String> served = supplyAsync(() -> Client.OWN.get(rollcall), OWN_THREAD);
        await().atMost(SOON).until(() -> slow.requests().size() == 1);

        rollcall.close();

        assertThat(served).failsWithin(SOON);
    }

    @Test
    @Tag("F63")
    void interruptedCloseReturnsImmediatelyAndStillDeregisters() {
        Rollcall rollcall = Rollcall.connect(registry.uri());
        Registration registration = rollcall.register(
                ServiceInstance.named("orders").host("127.0.0.1").port(9).build());
        registration.awaitUp(SOON);

        Thread.currentThread().interrupt();
        rollcall.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(registration.state().isTerminal()).isFalse();
        await().atMost(SOON).until(() -> registration.state() == State.CLOSED);
        assertThat(registry.instances("orders")).isEmpty();
    }

    /** The clients that make balanced calls. */
    enum Client {
        OWN {
            @Override
            String send(Rollcall rollcall) throws IOException {
                return text(rollcall.httpClient());
            }
        },
        LIKE_ANOTHER {
            private final OkHttpClient base = new OkHttpClient();

            @Override
            String send(Rollcall rollcall) throws IOException {
                return text(rollcall.httpClient(base));
            }
        },
        JDK {
            @Override
            String send(Rollcall rollcall) throws IOException, InterruptedException {
                return text(rollcall.javaHttpClient(), URI.create("http://slow/"));
            }
        },
        ANY_OTHER {
            private final HttpClient plain = HttpClient.newHttpClient();

            @Override
            String send(Rollcall rollcall) throws IOException, InterruptedException {
                return rollcall.service("slow")
                        .call(
                                CallRequest.http("GET", "/"),
                                attempt -> text(
                                        plain,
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

    private static String text(OkHttpClient client) throws IOException {
        Request request = new Request.Builder().url("http://slow/").build();
        try (Response response = client.newCall(request).execute()) {
            return response.body().string();
        }
    }

    private static String text(HttpClient client, URI uri) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                .body();
    }
}
