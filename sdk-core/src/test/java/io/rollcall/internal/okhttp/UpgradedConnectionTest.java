package io.rollcall.internal.okhttp;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import okhttp3.Request;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.Okio;
import okio.Socket;
import org.junit.jupiter.api.Test;

/** Tests {@code Response.socket()} with a service. */
class UpgradedConnectionTest {
    @Test
    void endsInputOfServerWhenSinkIsClosed() throws IOException {
        try (TestedService users = TestedService.onRealTime()) {
            users.start(new MockWebServer())
                    .enqueue(new MockResponse.Builder()
                            .code(101)
                            .addHeader("Connection", "upgrade")
                            .addHeader("Upgrade", "tcp")
                            .socketHandler(UpgradedConnectionTest::echoWholeInput)
                            .build());
            Request request = TestedService.request()
                    .header("Connection", "upgrade")
                    .header("Upgrade", "tcp")
                    .build();
            Socket socket = requireNonNull(users.call(request).socket());

            Okio.buffer(socket.getSink()).writeUtf8("hello").close();

            try (BufferedSource source = Okio.buffer(socket.getSource())) {
                assertThat(source.readUtf8()).isEqualTo("hello");
            }
            assertThat(users.inFlight()).isZero();
        }
    }

    private static void echoWholeInput(Socket socket) {
        try (BufferedSource source = Okio.buffer(socket.getSource());
                BufferedSink sink = Okio.buffer(socket.getSink())) {
            sink.writeUtf8(source.readUtf8());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
