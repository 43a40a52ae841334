package io.rollcall.internal.failure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.rollcall.call.AttemptFailure;
import io.rollcall.testing.Certificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.TimeUnit;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.SocketEffect;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Provokes the real exceptions that Rollcall recognizes by their message. A failure means that a message has changed.
 */
class ClientMessagesTest {
    private static final int INTERNAL_ERROR = 2;
    private static final int REFUSED_STREAM = 7;
    private static final int CANCEL = 8;

    @AutoClose
    private final MockWebServer server = new MockWebServer();

    @Test
    void recognizesRefusedStreamOfOkHttp() throws IOException {
        IOException e = catchIOException(okHttpCall(new SocketEffect.CloseStream(REFUSED_STREAM))::execute);

        assertThat(OkHttpFailures.isRefusedStream(e)).isTrue();
        assertThat(ConnectionFailures.of(e)).isEqualTo(AttemptFailure.REJECTED);
    }

    @Test
    void treatsCancelledStreamOfOkHttpAsLostConnection() throws IOException {
        IOException e = catchIOException(okHttpCall(new SocketEffect.CloseStream(CANCEL))::execute);

        assertThat(OkHttpFailures.isLostConnection(e)).isTrue();
    }

    @Test
    void doesNotTreatOtherResetOfOkHttpAsLostConnection() throws IOException {
        IOException e = catchIOException(okHttpCall(new SocketEffect.CloseStream(INTERNAL_ERROR))::execute);

        assertThat(OkHttpFailures.isLostConnection(e)).isFalse();
    }

    @Test
    void recognizesCallTimeoutOfOkHttp() throws IOException {
        Call call = okHttpCall(SocketEffect.Stall.INSTANCE);
        call.timeout().timeout(50, TimeUnit.MILLISECONDS);

        IOException e = catchIOException(call::execute);

        assertThat(OkHttpFailures.isCallTimeout(e)).isTrue();
        assertThat(ConnectionFailures.of(e)).isEqualTo(AttemptFailure.TIMEOUT);
    }

    @Test
    void recognizesCancelledCallOfOkHttp() throws IOException {
        Call call = okHttpCall(SocketEffect.Stall.INSTANCE);
        call.cancel();

        IOException e = catchIOException(call::execute);

        assertThat(e).hasMessage(OkHttpFailures.cancellation().getMessage());
        assertThat(ConnectionFailures.of(e)).isEqualTo(AttemptFailure.CANCELLED);
    }

    @Test
    void recognizesRefusedStreamOfJdkClient() throws IOException {
        Certificate certificate = Certificate.shared("127.0.0.1");
        server.useHttps(certificate.context().getSocketFactory());
        start(new SocketEffect.CloseStream(REFUSED_STREAM));
        HttpClient client =
                HttpClient.newBuilder().sslContext(certificate.context()).build();
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + server.getPort()))
                .POST(BodyPublishers.noBody())
                .build();

        IOException e = catchIOException(() -> client.send(request, BodyHandlers.discarding()));

        assertThat(ConnectionFailures.of(e)).as("%s", e).isEqualTo(AttemptFailure.REJECTED);
    }

    private Call okHttpCall(SocketEffect effect) throws IOException {
        List<Protocol> http2 = List.of(Protocol.H2_PRIOR_KNOWLEDGE);
        server.setProtocols(http2);
        start(effect);
        return new OkHttpClient.Builder()
                .protocols(http2)
                .retryOnConnectionFailure(false)
                .build()
                .newCall(new Request.Builder()
                        .url("http://127.0.0.1:" + server.getPort())
                        .build());
    }

    private void start(SocketEffect effect) throws IOException {
        for (int i = 0; i < 10; i++) { // Newer JDKs retry a refused stream.
            server.enqueue(new MockResponse.Builder().onResponseStart(effect).build());
        }
        server.start(InetAddress.getByName("127.0.0.1"), 0);
    }
}
