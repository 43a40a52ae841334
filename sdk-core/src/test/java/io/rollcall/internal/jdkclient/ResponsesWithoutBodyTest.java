package io.rollcall.internal.jdkclient;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponsesWithoutBodyTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "304 Not Modified\r\nContent-Length: 5\r\n\r\nstale",
                "204 No Content\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nstale\r\n0\r\n\r\n"
            })
    void ignoresBytesAfterHeaders(String response) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Rollcall rollcall = Rollcall.connect("static:catalog=127.0.0.1:" + server.getLocalPort())) {
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create("http://catalog/")).build();
            CompletableFuture<String> body = rollcall.javaHttpClient()
                    .sendAsync(request, BodyHandlers.ofString())
                    .thenApply(HttpResponse::body);

            server.setSoTimeout(60_000);
            try (Socket socket = server.accept()) {
                assertThat(socket.getInputStream().read()).isEqualTo('G');
                socket.getOutputStream().write(("HTTP/1.1 " + response).getBytes(US_ASCII));

                assertThat(body).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("");
            }
        }
    }
}
