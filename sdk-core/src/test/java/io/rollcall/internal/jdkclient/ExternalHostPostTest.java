package io.rollcall.internal.jdkclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Rollcall;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.EndingServer;
import io.rollcall.testing.EndingServer.End;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the balanced JDK client sends a POST to an external host only once, as the JDK's does. */
class ExternalHostPostTest {
    private static final Certificate CERTIFICATE = Certificate.shared("127.0.0.1");

    @AutoClose
    private final Rollcall rollcall = Rollcall.builder()
            .registry("static:users=127.0.0.1:1")
            .outgoingCallsTimeout(Duration.ZERO)
            .build();

    private final HttpClient client = rollcall.javaHttpClient(new OkHttpClient.Builder()
            .sslSocketFactory(CERTIFICATE.context().getSocketFactory(), CERTIFICATE.trust())
            .build());

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doesNotRetryPostAfterLostConnection(boolean secure) throws Exception {
        try (EndingServer server = startWithPooledConnection(End.RESET_AFTER_READING, secure)) {
            assertThatThrownBy(() -> post(url(server, secure))).isInstanceOf(IOException.class);

            assertThat(server.requestCount()).isEqualTo(2);
        }
    }

    @Test
    void retriesGetAfterLostConnection() throws Exception {
        try (EndingServer server = startWithPooledConnection(End.RESET_AFTER_READING, false)) {
            HttpRequest get = HttpRequest.newBuilder(url(server, false)).build();

            assertThat(client.send(get, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void doesNotRetryPostAfterRequestTimeout() throws Exception {
        try (EndingServer server = startWithPooledConnection(End.REQUEST_TIMEOUT, false)) {
            assertThat(post(url(server, false)).statusCode()).isEqualTo(408);

            assertThat(server.requestCount()).isEqualTo(2);
        }
    }

    @Test
    void doesNotRetryPostAfterRetryAfterZero() throws Exception {
        try (HttpInstance server = HttpInstance.start("shop", "s-1", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().set("Retry-After", "0");
            HttpInstance.sendResponse(exchange, 503, "busy");
        })) {
            HttpResponse<String> response =
                    post(URI.create("http://" + server.instance().build().authority()));

            assertThat(response.headers().allValues("Retry-After")).containsExactly("0");
            assertThat(server.requests()).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void postAvoidsConnectionThatServerHasClosed(boolean secure) throws Exception {
        try (EndingServer server = startWithPooledConnection(End.CLOSED, secure)) {
            assertThat(server.closed().await(60, TimeUnit.SECONDS)).isTrue();

            assertThat(post(url(server, secure)).statusCode()).isEqualTo(200);
            assertThat(server.requestCount()).isEqualTo(2);
        }
    }

    /** Starts a server, and leaves a connection to it in the client's pool. */
    private EndingServer startWithPooledConnection(End end, boolean secure) throws Exception {
        EndingServer server = EndingServer.start(false, secure ? CERTIFICATE : null, end);
        post(url(server, secure));
        return server;
    }

    private static URI url(EndingServer server, boolean secure) {
        return URI.create((secure ? "https://" : "http://")
                + server.instance("shop").build().authority());
    }

    private HttpResponse<String> post(URI url) throws Exception {
        return client.send(
                HttpRequest.newBuilder(url)
                        .POST(BodyPublishers.ofString("order"))
                        .build(),
                BodyHandlers.ofString());
    }
}
