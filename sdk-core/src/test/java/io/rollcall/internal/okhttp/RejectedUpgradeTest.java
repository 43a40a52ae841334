package io.rollcall.internal.okhttp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.function.UnaryOperator;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import okhttp3.ConnectionPool;
import okhttp3.WebSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests WebSockets whose upgrade request is rejected by an instance. */
class RejectedUpgradeTest {

    private final WebSockets.EventRecorder listener = new WebSockets.EventRecorder();

    @AutoClose
    private TestedService users = TestedService.onRealTime();

    @ParameterizedTest
    @ValueSource(ints = {502, 503, 504})
    void retriesRejectedUpgradeOnOtherInstance(int status) throws IOException {
        users.start(status);
        users.start(WebSockets.echoServer());

        WebSocket socket = open();
        socket.send("hello");
        await().until(() -> listener.events.contains("hello"));
        assertThat(users.inFlight()).isEqualTo(1);

        socket.close(1000, "done");
        await().until(() -> users.inFlight() == 0);
        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST GATEWAY_ERROR", "m-2 RETRY SUCCESS");
        assertThat(listener.events).containsExactly("open", "hello");
    }

    @Test
    void releasesConnectionOfRetriedRejection() throws IOException {
        users.start(503);
        users.start(WebSockets.echoServer());

        open().close(1000, "done");

        ConnectionPool pool = users.pool();
        await().until(() -> users.inFlight() == 0);
        // The pool may count the closed connection of the WebSocket as idle until its next cleanup.
        await().atMost(Duration.ofSeconds(20)).until(() -> pool.idleConnectionCount() == pool.connectionCount());
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 404, 500})
    void returnsNonRetryableRejection(int status) throws IOException {
        users.start(status);
        MockWebServer second = users.start(WebSockets.echoServer());

        newWebSocket();

        await().until(() -> listener.events.contains("failed " + status));
        await().until(() -> users.inFlight() == 0);
        assertThat(second.getRequestCount()).isZero();
    }

    @Test
    void returnsRejectionIfBudgetIsExhausted() throws IOException {
        recreateService(CallRuntime.real(), p -> p.retry(r -> r.budget(0).minPerSecond(0)));
        users.start(503);
        users.start(WebSockets.echoServer());

        newWebSocket();

        await().until(() -> listener.events.contains("failed 503"));
        await().until(() -> users.inFlight() == 0);
        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST GATEWAY_ERROR");
    }

    @Test
    void returnsLastRejectionIfAllAttemptsFail() {
        users.start(503);
        users.start(502);

        newWebSocket();

        await().until(() -> listener.events.contains("failed 502"));
        await().untilAsserted(
                        () -> assertThat(users.outcomes).containsExactly(Outcome.GATEWAY_ERROR, Outcome.GATEWAY_ERROR));
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void retriesOnlyInstanceAfterRetryAfter() throws IOException {
        VirtualScheduler time = new VirtualScheduler();
        recreateService(CallRuntime.virtual(time), p -> p);
        users.start(serverThatRejectsOnce("1"));

        newWebSocket();
        await().until(() -> time.pending() == 1);
        time.advance(Duration.ofMillis(999));
        assertThat(time.pending()).isEqualTo(1);
        time.advance(Duration.ofMillis(1));

        await().until(() -> listener.events.contains("open"));
    }

    @Test
    void retriesUpgradeAfterAttemptTimeout() throws IOException {
        VirtualScheduler time = new VirtualScheduler();
        recreateService(CallRuntime.virtual(time), p -> p.attemptTimeout(Duration.ofSeconds(1)));
        HttpInstance hangingInstance = users.startHanging();
        users.start(WebSockets.echoServer());

        WebSocket socket = newWebSocket();
        await().until(() -> hangingInstance.requests().size() == 1);
        time.advance(Duration.ofSeconds(1));

        await().until(() -> listener.events.contains("open"));
        time.advance(Duration.ofHours(1));
        socket.send("hello");
        await().until(() -> listener.events.contains("hello"));
    }

    @Test
    void doesNotHedgeUpgrade() throws IOException {
        VirtualScheduler time = new VirtualScheduler();
        recreateService(CallRuntime.virtual(time), p -> p.hedging(Hedging.after(Duration.ofSeconds(1))));
        HttpInstance hangingInstance = users.startHanging();
        MockWebServer second = users.start(WebSockets.echoServer());

        newWebSocket();
        await().until(() -> hangingInstance.requests().size() == 1);
        time.advance(Duration.ofMinutes(1));

        assertThat(users.attempts).isEmpty();
        assertThat(users.inFlight()).isEqualTo(1);
        assertThat(second.getRequestCount()).isZero();
    }

    @Test
    void releasesRetriedWebSocketOnCancel() throws IOException {
        users.start(503);
        users.start(WebSockets.echoServer());

        open().cancel();

        await().untilAsserted(() -> assertThat(users.outcomes).containsExactly(Outcome.GATEWAY_ERROR, Outcome.SUCCESS));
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

    private void recreateService(SdkRuntime runtime, UnaryOperator<ServicePolicy.Builder> policy) {
        users.close();
        users = TestedService.on(runtime, policy);
    }

    private static MockWebServer serverThatRejectsOnce(String retryAfter) {
        MockWebServer server = new MockWebServer();
        server.enqueue(new MockResponse.Builder()
                .code(503)
                .addHeader("Retry-After", retryAfter)
                .build());
        server.enqueue(WebSockets.upgrade());
        return server;
    }
}
