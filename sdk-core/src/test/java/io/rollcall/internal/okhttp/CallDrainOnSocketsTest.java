package io.rollcall.internal.okhttp;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.internal.call.shared.CallDrain;
import io.rollcall.internal.jdkclient.BalancedHttpClient;
import io.rollcall.internal.okhttp.request.JdkRules;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.WebSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which open responses shutdown waits for. */
class CallDrainOnSocketsTest {

    @AutoClose
    private final TestedService users = TestedService.onRealTime();

    @Test
    void waitsForBodyOnlyWhileItIsRead() throws IOException {
        users.start(exchange -> sendPartialBodyAndHang(exchange, "text/plain"));

        Response response = users.call(TestedService.request().build());
        assertThat(blocksShutdown()).as("not read").isFalse();
        response.body().source().readByte();
        assertThat(blocksShutdown()).as("read in part").isTrue();
        response.close();
        assertThat(blocksShutdown()).as("closed").isFalse();
    }

    @ParameterizedTest
    @CsvSource({"HTTP_1_1, false", "HTTP_1_1, true", "H2_PRIOR_KNOWLEDGE, false", "H2_PRIOR_KNOWLEDGE, true"})
    void waitsForRequestedBodyBeforeItsFirstByte(Protocol protocol, boolean followsJdkRules) throws IOException {
        MockWebServer server = new MockWebServer();
        server.setProtocols(List.of(protocol));
        server.enqueue(new MockResponse.Builder()
                .body("report")
                .bodyDelay(1, TimeUnit.HOURS)
                .build());
        users.start(server);
        OkHttpClient client = users.clients.newBalancedClient(new OkHttpClient.Builder()
                .protocols(List.of(protocol))
                .readTimeout(AWAIT_TIMEOUT)
                .build());
        Request.Builder request = TestedService.request();
        Call call = client.newCall(followsJdkRules ? JdkRules.buildTaggedRequest(request) : request.build());

        Response response = call.execute();
        assertThat(blocksShutdown()).as("not read").isFalse();
        TestedService.NEW_THREAD.execute(new FutureTask<>(response.body()::string));
        await().until(this::blocksShutdown);
        call.cancel();
        assertThat(blocksShutdown()).as("cancelled").isFalse();
    }

    @Test
    void waitsForBodyOfJdkClientBeforeItsFirstByte() throws Exception {
        users.start(exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
            users.hang();
        });
        HttpRequest request = HttpRequest.newBuilder(
                        TestedService.request().build().url().uri())
                .build();

        InputStream body = BalancedHttpClient.wrap(users.client())
                .send(request, BodyHandlers.ofInputStream())
                .body();
        await().until(this::blocksShutdown);
        body.close();
        await().until(() -> !blocksShutdown());
    }

    @Test
    void doesNotWaitForEventStream() throws IOException {
        users.start(exchange -> sendPartialBodyAndHang(exchange, "text/event-stream;charset=UTF-8"));

        try (Response response = users.call(TestedService.request().build())) {
            response.body().source().readByte();
            assertThat(blocksShutdown()).isFalse();
        }
    }

    @Test
    void doesNotWaitForWebSocket() throws IOException {
        users.start(WebSockets.echoServer());
        WebSockets.EventRecorder listener = new WebSockets.EventRecorder();
        WebSocket socket = users.client().newWebSocket(TestedService.request().build(), listener);
        socket.send("hello");
        await().until(() -> listener.events.contains("hello"));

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
