package io.rollcall.registry.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.support.ReadTimeout;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class HttpClientsTest {

    private static OkHttpClient client(HttpUrl url, Duration requestTimeout) {
        BackendContext context = BackendContext.of(TimeSource.system(), requestTimeout);
        return HttpClients.builder(context, url, new ReadTimeout("registry", context))
                .build();
    }

    @Test
    void derivesTimeoutsFromRequestTimeout() {
        OkHttpClient client = client(HttpUrl.get("https://registry/"), Duration.ofSeconds(2));

        assertThat(client.connectTimeoutMillis()).isEqualTo(2_000);
        assertThat(client.readTimeoutMillis()).isEqualTo(2_000);
        assertThat(client.writeTimeoutMillis()).isEqualTo(2_000);
        assertThat(client.callTimeoutMillis()).isEqualTo(10_000);
    }

    @Test
    void timesOutIfResponseTrickles() throws IOException {
        try (ServerSocket registry = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture.runAsync(() -> trickle(registry));
            HttpUrl url = HttpUrl.get("http://127.0.0.1:" + registry.getLocalPort());
            OkHttpClient client = client(url, Duration.ofMillis(100));

            assertThatThrownBy(() -> read(client, url)).isInstanceOf(InterruptedIOException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 15000 ms", "false, 30000 ms"})
    void keepsFixedReadTimeoutThatEqualsRequestTimeout(boolean isFixed, String readTimeout) {
        HttpUrl url = HttpUrl.get("http://registry/");
        BackendContext context = BackendContext.builder(TimeSource.system(), Duration.ofSeconds(15))
                .maxRequestTimeout(Duration.ofSeconds(30))
                .build();
        OkHttpClient baseClient = HttpClients.builder(context, url, new ReadTimeout("registry", context))
                .build();
        OkHttpClient.Builder builder = isFixed
                ? HttpClients.withFixedReadTimeout(baseClient, context.requestTimeout())
                : HttpClients.derivedFrom(baseClient);
        OkHttpClient client = builder.addInterceptor(chain -> {
                    throw new SocketTimeoutException(chain.readTimeoutMillis() + " ms");
                })
                .build();

        assertThatThrownBy(() -> read(client, url)).hasMessage(readTimeout);
    }

    private static void read(OkHttpClient client, HttpUrl url) throws IOException {
        try (Response response =
                client.newCall(new Request.Builder().url(url).build()).execute()) {
            response.body().source().skip(Long.MAX_VALUE);
        }
    }

    private static void trickle(ServerSocket registry) {
        try (Socket socket = registry.accept()) {
            OutputStream out = socket.getOutputStream();
            out.write("HTTP/1.1 200 OK\r\nContent-Length: 1000000000\r\n\r\n".getBytes(US_ASCII));
            socket.setSoTimeout(10); // The delay between two bytes.
            while (true) {
                out.write(' ');
                pause(socket);
            }
        } catch (IOException e) {
            // The client has closed the connection.
        }
    }

    /** Sleeps by reading until the socket times out. The client sends nothing after its request. */
    private static void pause(Socket socket) throws IOException {
        try {
            socket.getInputStream().read(new byte[1_000]);
        } catch (SocketTimeoutException e) {
            // The timeout is expected.
        }
    }
}
