package io.rollcall.internal.jdkclient;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.testing.FrozenInstance;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Most tests also run with the JDK's own client, which defines the contract. */
class JdkClientShutdownTest {
    @AutoClose
    private final FrozenInstance instance = new FrozenInstance();

    @AutoClose
    private final Rollcall rollcall = Rollcall.builder()
            .registry("static:users=127.0.0.1:" + instance.port())
            .outgoingCallsTimeout(Duration.ZERO)
            .build();

    private HttpClient client = rollcall.javaHttpClient();
    private String host = "users";

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shutdownRejectsNewCallsAndLetsRunningOneFinish(boolean isBalanced) throws Exception {
        useClient(isBalanced);
        CompletableFuture<HttpResponse<String>> call = client.sendAsync(request("/slow"), BodyHandlers.ofString());
        await().until(() -> instance.waitingConnections() == 1);

        client.shutdown();

        assertThatIOException().isThrownBy(() -> client.send(request("/late"), BodyHandlers.ofString()));
        assertFailsWithIoException(client.sendAsync(request("/late"), BodyHandlers.ofString()));
        assertThat(client.awaitTermination(Duration.ofMillis(50))).isFalse();
        instance.thaw();
        assertThat(client.awaitTermination(AWAIT_TIMEOUT)).isTrue();
        assertThat(call.get().body()).isEqualTo("ok");
        assertThat(instance.arrivals()).containsExactly("/slow");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shutdownNowEndsBlockingAndAsynchronousCalls(boolean isBalanced) throws Exception {
        useClient(isBalanced);
        FutureTask<?> blockingCall = new FutureTask<>(() -> client.send(request("/a"), BodyHandlers.ofString()));
        Thread.ofPlatform().start(blockingCall);
        CompletableFuture<?> call = client.sendAsync(request("/b"), BodyHandlers.ofString());
        await().until(() -> instance.waitingConnections() == 2);

        client.shutdownNow();

        assertFailsWithIoException(blockingCall);
        assertFailsWithIoException(call);
        assertThat(client.awaitTermination(AWAIT_TIMEOUT)).isTrue();
        await().until(() -> instance.waitingConnections() == 0);
    }

    @Test
    void terminatesOnlyAfterBodyIsRead() throws Exception {
        HttpResponse<Flow.Publisher<List<ByteBuffer>>> response =
                client.send(request(FrozenInstance.HEALTHY_PATH), BodyHandlers.ofPublisher());

        client.shutdown();

        assertThat(client.awaitTermination(Duration.ofMillis(50))).isFalse();
        response.body().subscribe(HttpResponse.BodySubscribers.discarding());
        assertThat(client.awaitTermination(AWAIT_TIMEOUT)).isTrue();
    }

    @Test
    void terminatesAfterInterruptedCall() throws Exception {
        Thread caller =
                Thread.ofPlatform().start(new FutureTask<>(() -> client.send(request("/a"), BodyHandlers.ofString())));
        await().until(() -> instance.waitingConnections() == 1);

        caller.interrupt();
        client.shutdown();

        assertThat(client.awaitTermination(AWAIT_TIMEOUT)).isTrue();
    }

    @Test
    void closeAndShutdownOfAnotherObjectAreHarmless() throws Exception {
        client.close();
        rollcall.javaHttpClient().shutdownNow();

        try (InputStream body = client.send(request(FrozenInstance.HEALTHY_PATH), BodyHandlers.ofInputStream())
                .body()) {
            assertThat(body).hasContent("ok");
        }
        assertThat(client.isTerminated()).isFalse();
    }

    private static void assertFailsWithIoException(Future<?> call) {
        assertThat(call)
                .failsWithin(AWAIT_TIMEOUT)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(IOException.class);
    }

    private void useClient(boolean isBalanced) {
        if (!isBalanced) {
            client = HttpClient.newHttpClient();
            host = "127.0.0.1:" + instance.port();
        }
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + host + path)).build();
    }
}
