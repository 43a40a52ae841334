package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.rollcall.internal.okhttp.Http1ToInstances;
import io.rollcall.registry.security.Tls;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.QueueDispatcher;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which protocol a server gets that speaks both HTTP/1.1 and HTTP/2. */
class ProtocolChoiceTest {
    private final Certificate certificate = Certificate.withNames("users", "127.0.0.1");

    @AutoClose
    private final MockWebServer server = new MockWebServer();

    enum Base {
        DEFAULT,
        BALANCED,
        BOTH_PROTOCOLS,
        ONLY_HTTP_1
    }

    ProtocolChoiceTest() throws IOException, GeneralSecurityException {
        QueueDispatcher dispatcher = new QueueDispatcher();
        dispatcher.setFailFast(new MockResponse.Builder().build());
        server.setDispatcher(dispatcher);
        server.useHttps(certificate.context().getSocketFactory());
        server.start(InetAddress.getByName("127.0.0.1"), 0);
    }

    @ParameterizedTest
    @CsvSource({
        "DEFAULT, false, HTTP_1_1, HTTP_2",
        "DEFAULT, true, HTTP_2, HTTP_2",
        "BALANCED, false, HTTP_1_1, HTTP_2",
        "BALANCED, true, HTTP_2, HTTP_2",
        "BOTH_PROTOCOLS, false, HTTP_2, HTTP_2",
        "ONLY_HTTP_1, true, HTTP_1_1, HTTP_1_1"
    })
    void instanceGetsHttp2OnlyOnRequest(Base base, boolean http2, Protocol toInstance, Protocol toExternalHost)
            throws IOException {
        try (Rollcall rollcall = builder(server.getPort()).http2(http2).build()) {
            OkHttpClient client = rollcall.httpClient(
                    switch (base) {
                        case DEFAULT -> newBase().build();
                        case BALANCED -> rollcall.httpClient(newBase().build());
                        case BOTH_PROTOCOLS ->
                            newBase()
                                    .protocols(List.of(Protocol.HTTP_2, Protocol.HTTP_1_1))
                                    .build();
                        case ONLY_HTTP_1 ->
                            newBase().protocols(List.of(Protocol.HTTP_1_1)).build();
                    });

            assertThat(send(client, new Request.Builder().url("http://users/"))).isEqualTo(toInstance);
            assertThat(send(client, new Request.Builder().url("https://users/")))
                    .isEqualTo(toInstance);
            assertThat(send(client, new Request.Builder().url("https://127.0.0.1:" + server.getPort())))
                    .isEqualTo(toExternalHost);
        }
    }

    @Test
    void builtInClientAsBaseHasNotAskedForProtocols() {
        try (Rollcall rollcall = builder(server.getPort()).build()) {
            assertThat(rollcall.httpClient(rollcall.httpClient())).isInstanceOf(Http1ToInstances.class);
        }
    }

    @Test
    void duplexRequestGetsHttp2() throws IOException {
        RequestBody duplexBody = new RequestBody() {
            @Override
            public MediaType contentType() {
                return null;
            }

            @Override
            public boolean isDuplex() {
                return true;
            }

            @Override
            public void writeTo(BufferedSink sink) throws IOException {
                sink.close();
            }
        };
        try (Rollcall rollcall = trustingBuilder(server.getPort()).build()) {
            Request.Builder request = new Request.Builder().url("http://users/").post(duplexBody);

            assertThat(send(rollcall.httpClient(), request)).isEqualTo(Protocol.HTTP_2);
        }
    }

    @Test
    void namesSettingIfInstanceSpeaksOnlyHttp2() throws IOException {
        try (SSLServerSocket instance = (SSLServerSocket) certificate
                        .context()
                        .getServerSocketFactory()
                        .createServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
                Rollcall rollcall = trustingBuilder(instance.getLocalPort()).build()) {
            SSLParameters parameters = instance.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            instance.setSSLParameters(parameters);
            Thread.ofPlatform().daemon().start(() -> acceptHandshakes(instance));

            assertThatIOException()
                    .isThrownBy(() -> send(rollcall.httpClient(), new Request.Builder().url("http://users/")))
                    .withMessageContaining("rollcall.http.http2=true");
        }
    }

    private static void acceptHandshakes(SSLServerSocket instance) {
        while (!instance.isClosed()) {
            try (SSLSocket socket = (SSLSocket) instance.accept()) {
                socket.startHandshake();
            } catch (IOException _) {
                // The client has offered no common protocol, or the test is over.
            }
        }
    }

    private static RollcallBuilder builder(int port) {
        return LongTimeouts.builder().registry("static:users=127.0.0.1:" + port + "?secure=true");
    }

    private RollcallBuilder trustingBuilder(int port) {
        return builder(port).serviceTls(Tls.of(certificate.context(), certificate.trust()));
    }

    private OkHttpClient.Builder newBase() {
        return new OkHttpClient.Builder()
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust());
    }

    private static Protocol send(OkHttpClient client, Request.Builder request) throws IOException {
        try (Response response = client.newCall(request.build()).execute()) {
            return response.protocol();
        }
    }
}
