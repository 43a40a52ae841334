package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.security.Tls;
import io.rollcall.testing.Certificate;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.jsse.provider.BouncyCastleJsseProvider;
import org.junit.jupiter.api.Test;

/** Tests a TLS provider whose sockets hide the socket that they wrap. */
class BouncyCastleTest {
    private final Certificate certificate = Certificate.shared("users");

    @Test
    void postAvoidsConnectionThatServerHasClosed() throws Exception {
        SSLContext context = SSLContext.getInstance("TLS", new BouncyCastleJsseProvider(new BouncyCastleProvider()));
        context.init(null, new TrustManager[] {certificate.trust()}, null);
        try (ServerSocket server = certificate
                        .context()
                        .getServerSocketFactory()
                        .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
                Rollcall rollcall = Rollcall.builder()
                        .registry("static:users=127.0.0.1:" + server.getLocalPort() + "?secure=true")
                        .serviceTls(Tls.of(context, certificate.trust()))
                        .build()) {
            Request post = new Request.Builder()
                    .url("https://users/")
                    .post(RequestBody.EMPTY)
                    .build();
            for (int i = 0; i < 3; i++) {
                CompletableFuture<Void> closed =
                        CompletableFuture.runAsync(() -> respondAndClose(server), task -> new Thread(task).start());
                try (Response response = rollcall.httpClient().newCall(post).execute()) {
                    assertThat(response.code()).isEqualTo(204);
                }
                assertThat(closed).succeedsWithin(AWAIT_TIMEOUT);
            }
        }
    }

    private static void respondAndClose(ServerSocket server) {
        try (Socket socket = server.accept()) {
            BufferedReader request = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            assertThat(request.lines().takeWhile(line -> !line.isEmpty()).toList())
                    .contains("POST / HTTP/1.1");
            socket.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
