package io.rollcall.internal.okhttp;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.model.Outcome;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import okhttp3.OkHttpClient;
import okhttp3.Response;
import okhttp3.WebSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code client.newWebSocket} with a service. */
class WebSocketTest {

    @AutoClose
    private TestedService users = TestedService.onRealTime();

    private final WebSockets.EventRecorder listener = new WebSockets.EventRecorder();

    @Test
    void isInFlightUntilItIsClosed() throws IOException {
        users.start(WebSockets.echoServer());

        WebSocket socket = open();
        socket.send("hello");
        await().until(() -> listener.events.contains("hello"));
        assertThat(users.inFlight()).isEqualTo(1);
        assertThat(users.outcomes).isEmpty();

        socket.close(1000, "done");
        await().untilAsserted(() -> assertThat(users.outcomes).containsExactly(Outcome.SUCCESS));
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void isNoLongerInFlightWhenItIsCancelled() throws IOException {
        users.start(WebSockets.echoServer());
        WebSocket socket = open();

        socket.cancel();

        await().untilAsserted(() -> assertThat(users.outcomes).containsExactly(Outcome.SUCCESS));
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void retriesRefusedConnectionOnOtherInstance() throws IOException {
        HttpInstance stoppedInstance = HttpInstance.start("users", "gone");
        stoppedInstance.close();
        users.addInstance(stoppedInstance.instance().build());
        users.start(WebSockets.echoServer());

        WebSocket socket = open();
        socket.close(1000, null);
        await().untilAsserted(
                        () -> assertThat(users.outcomes).containsExactly(Outcome.CONNECTION_REFUSED, Outcome.SUCCESS));
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void opensWithAttemptTimeoutAndHedging() throws IOException {
        users.close();
        users = TestedService.on(
                CallRuntime.real(),
                policy -> policy.hedging(Hedging.after(AWAIT_TIMEOUT)).attemptTimeout(AWAIT_TIMEOUT));
        users.start(WebSockets.echoServer());

        WebSocket socket = newWebSocket();

        await().until(() -> !listener.events.isEmpty());
        assertThat(listener.events).containsExactly("open");
        socket.cancel();
        await().until(() -> users.inFlight() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releasesInstanceIfCancelledDuringUpgrade(boolean afterRetry) throws IOException {
        if (afterRetry) {
            users.start(503);
        }
        users.start(WebSockets.echoServer());
        OkHttpClient cancellingClient = users.clients.newBalancedClient(new OkHttpClient.Builder()
                .addInterceptor(chain -> {
                    Response response = chain.proceed(chain.request());
                    chain.call().cancel();
                    return response;
                })
                .build());

        cancellingClient.newWebSocket(TestedService.request().build(), listener);

        await().until(() -> listener.events.contains("failed Canceled"));
        assertThat(users.inFlight()).isZero();
    }

    private WebSocket newWebSocket() {
        return users.client().newWebSocket(TestedService.request().build(), listener);
    }

    private WebSocket open() {
        WebSocket socket = newWebSocket();
        await().until(() -> listener.events.contains("open"));
        return socket;
    }
}
