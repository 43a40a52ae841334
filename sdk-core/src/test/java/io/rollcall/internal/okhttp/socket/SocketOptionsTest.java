package io.rollcall.internal.okhttp.socket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.testing.Certificate;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketOptionsTest {
    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource({"http, HTTP_1_1", "http, H2_PRIOR_KNOWLEDGE", "https, HTTP_1_1", "https, HTTP_2"})
    void reportsNoDelayAndLingerForServicesAndExternalHosts(String scheme, Protocol protocol) throws Exception {
        List<Protocol> protocols =
                protocol == Protocol.HTTP_2 ? List.of(protocol, Protocol.HTTP_1_1) : List.of(protocol);
        Certificate certificate = Certificate.shared("users");
        try (TestedService users = TestedService.onRealTime()) {
            MockWebServer server = new MockWebServer();
            server.setProtocols(protocols);
            if (scheme.equals("https")) {
                server.useHttps(certificate.context().getSocketFactory());
                users.startSecure(server);
            } else {
                users.start(server);
            }
            List<Boolean> noDelayValues = new ArrayList<>();
            List<Integer> reportedLingers = new ArrayList<>();
            List<Integer> realLingers = new ArrayList<>();
            OkHttpClient client = users.clients.newBalancedClient(new OkHttpClient.Builder()
                    .protocols(protocols)
                    .readTimeout(Duration.ofMinutes(1))
                    .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust())
                    .hostnameVerifier((host, session) -> true)
                    .addNetworkInterceptor(chain -> {
                        Socket socket = requireNonNull(chain.connection()).socket();
                        noDelayValues.add(socket.getTcpNoDelay());
                        reportedLingers.add(socket.getSoLinger());
                        realLingers.add(socket.getOption(StandardSocketOptions.SO_LINGER));
                        return chain.proceed(chain.request());
                    })
                    .build());

            for (String host : List.of("users", "127.0.0.1:" + server.getPort())) {
                server.enqueue(new MockResponse.Builder().build());
                Request request =
                        new Request.Builder().url(scheme + "://" + host).build();
                try (Response response = client.newCall(request).execute()) {
                    assertThat(response.protocol()).isEqualTo(protocol);
                }
            }

            assertThat(noDelayValues).containsExactly(true, true);
            assertThat(reportedLingers).containsExactly(0, 0);
            assertThat(realLingers).containsExactly(-1, -1);
        }
    }
}
