package io.rollcall.internal.okhttp;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.internal.call.shared.CallDrain;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import okhttp3.Response;
import okhttp3.WebSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which open responses shutdown waits for. */
class CallDrainOnSocketsTest {

    private final TestedService users = TestedService.onRealTime();

    @AfterEach
    void tearDown() {
        users.close();
    }

    @Test
    @Tag("F62")
    void waitsForBodyOnlyWhileItIsRead() throws IOException {
        users.start(exchange -> sendPartialBodyAndHang(exchange, "text/plain"));

        Response response = users.call(TestedService.request().build());
        assertThat(blocksShutdown()).as("not read").isFalse();
        response.body().source().readByte();
        assertThat(blocksShutdown()).as("read in part").isTrue();
        response.close();
        assertThat(blocksShutdown()).as("closed").isFalse();
    }

    @Test
    @Tag("F62")
    void doesNotWaitForEventStream() throws IOException {
        users.start(exchange -> sendPartialBodyAndHang(exchange, "text/event-stream;charset=UTF-8"));

        try (Response response = users.call(TestedService.request().build())) {
            response.body().source().readByte();
            assertThat(blocksShutdown()).isFalse();
        }
    }

    @Test
    @Tag("F62")
    void doesNotWaitForWebSocket() throws IOException {
        users.start(WebSockets.echoServer());
        WebSockets.EventRecorder listener = new WebSockets.EventRecorder();
        WebSocket socket = users.client().newWebSocket(TestedService.request().build(), listener);
        socket.send("hello");
        await().atMost(AWAIT_TIMEOUT).until(() -> listener.events.contains("hello"));

        assertThat(blocksShutdown()).isFalse();
        socket.cancel();
    }

    private boolean blocksShutdown() {
        return !new CallDrain(users.clients.environment())
                .whenDrained(Duration.ZERO)
                .join();
    }

    private void sendPartialBodyAndHang(HttpExchange exchange, String type) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write("begun".getBytes(StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
        users.hang();
    }
}
