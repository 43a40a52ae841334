package io.rollcall.internal.okhttp.attempt;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import okhttp3.MediaType;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests requests with {@code Expect: 100-continue}. */
class ExpectContinueTest {
    private final TestedService users = TestedService.onRealTime();
    private final ServerSocket rejectingServer;

    ExpectContinueTest() throws IOException {
        rejectingServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    @BeforeEach
    void start() {
        TestedService.NEW_THREAD.execute(this::serve);
        users.addInstance(ServiceInstance.named("users")
                .id("refusing")
                .host("127.0.0.1")
                .port(rejectingServer.getLocalPort())
                .build());
        users.start(exchange -> HttpInstance.sendResponse(
                exchange, 200, new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
    }

    @AfterEach
    void tearDown() throws IOException {
        users.close();
        rejectingServer.close();
    }

    /**
     * Fault: A server rejects a request with {@code Expect: 100-continue}, and the client treats the unsent body as
     * sent.
     */
    @ParameterizedTest(name = "{0}, one-shot: {1}")
    @CsvSource({"POST, true", "POST, false", "PUT, true"})
    void sendsUnwrittenBodyToOtherInstance(String method, boolean oneShot) throws IOException {
        RequestBody body =
                oneShot ? new TestedService.OneShotBody() : RequestBody.create("once", MediaType.get("text/plain"));
        Request request = TestedService.request()
                .header("Expect", "100-continue")
                .method(method, body)
                .build();

        assertThat(users.fetchBody(request)).isEqualTo("once");
        assertThat(users.attemptSummaries()).containsExactly("refusing FIRST GATEWAY_ERROR", "u-1 RETRY SUCCESS");
    }

    /** Responds to the headers of each request with 503. */
    private void serve() {
        try {
            while (true) {
                try (Socket socket = rejectingServer.accept()) {
                    BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
                    while (!in.readLine().isEmpty()) {}
                    socket.getOutputStream()
                            .write("HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n".getBytes(US_ASCII));
                    in.read(); // Read until the client closes the connection.
                }
            }
        } catch (IOException e) {
            // The test is over.
        }
    }
}
