package io.rollcall.internal.okhttp;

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
    private static final Duration SOON = Duration.ofSeconds(60);

    private final TestedService users = TestedService.onRealTime();

    @AfterEach
    void end() {
        users.close();
    }

    @Test
    @Tag("F62")
    void aBodyThatIsRead() throws IOException {
        users.start(exchange -> beginAndHang(exchange, "text/plain"));

        Response response = users.call(TestedService.request().build());
        assertThat(isWaitedFor()).as("not read").isFalse();
        response.body().source().readByte();
        assertThat(isWaitedFor()).as("read in part").isTrue();
        response.close();
        assertThat(isWaitedFor()).as("closed").isFalse();
    }

    @Test
    @Tag("F62")
    void anEventStream() throws IOException {
        users.start(exchange -> beginAndHang(exchange, "text/event-stream;charset=UTF-8"));

        try (Response response = users.call(TestedService.request().build())) {
            response.body().source().readByte();
            assertThat(isWaitedFor()).isFalse();
        }
    }

    @Test
    @Tag("F62")
    void aWebSocket() throws IOException {
        users.start(WebSockets.echoing());
        WebSockets.Recording received = new WebSockets.Recording();
        WebSocket socket = users.client().newWebSocket(TestedService.request().build(), received);
        socket.send("hello");
        await().atMost(SOON).until(() -> received.all.contains("hello"));

        assertThat(isWaitedFor()).isFalse();
        socket.cancel();
    }

    private boolean isWaitedFor() {
        return !new CallDrain(users.clients.calls()).whenOver(Duration.ZERO).join();
    }

    private void beginAndHang(HttpExchange exchange, String type) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write("begun".getBytes(StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
        users.hang();
    }
}
