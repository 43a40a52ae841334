package io.rollcall.internal.okhttp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.address.AllowedNetworks;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.SecondLoopback;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that connections to new instances are opened before their first call. */
class EarlyConnectionsTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    /** The maximum delay before connecting. */
    private static final Duration LATER = Duration.ofSeconds(5);

    private final VirtualScheduler time = new VirtualScheduler();
    private final TestedService users = TestedService.on(
            CallRuntime.virtual(time),
            CallRuntime.config().withNetworks(AllowedNetworks.DEFAULT.and("127.0.0.1/32")),
            policy -> policy);
    private final AtomicInteger connects = new AtomicInteger();
    private final AtomicInteger resolved = new AtomicInteger();

    @AfterEach
    void end() {
        users.close();
    }

    @Test
    void firstCallOverHttp1FindsAConnection() throws IOException {
        assertThatTheFirstCallFindsAConnection(new MockWebServer(), new MockWebServer(), false, client -> client);
    }

    @Test
    void firstCallOverHttp2FindsAConnection() throws IOException {
        List<Protocol> protocols = List.of(Protocol.H2_PRIOR_KNOWLEDGE);
        MockWebServer old = new MockWebServer();
        MockWebServer newcomer = new MockWebServer();
        old.setProtocols(protocols);
        newcomer.setProtocols(protocols);

        assertThatTheFirstCallFindsAConnection(old, newcomer, false, client -> client.protocols(protocols));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void firstCallOverTlsFindsAConnection(boolean http2) throws Exception {
        Certificate certificate = Certificate.of("users");
        MockWebServer old = new MockWebServer();
        MockWebServer newcomer = new MockWebServer();
        for (MockWebServer server : List.of(old, newcomer)) {
            server.useHttps(certificate.context().getSocketFactory());
            server.setProtocolNegotiationEnabled(http2);
        }

        assertThatTheFirstCallFindsAConnection(
                old,
                newcomer,
                true,
                client -> client.sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust()));
    }

    private void assertThatTheFirstCallFindsAConnection(
            MockWebServer old, MockWebServer newcomer, boolean secure, UnaryOperator<OkHttpClient.Builder> settings)
            throws IOException {
        OkHttpClient client = client(settings);
        try (old;
                newcomer) {
            ServiceInstance first = started("old", old, "127.0.0.1", secure);
            ServiceInstance second = started("new", newcomer, "127.0.0.1", secure);
            users.balancer.update(List.of(first));
            call(client);
            users.balancer.update(List.of(first, second));
            call(client);
            time.advance(LATER);
            await().atMost(SOON).until(() -> users.pool().idleConnectionCount() == 2);

            users.balancer.update(List.of(second));
            call(client);

            assertThat(newcomer.getRequestCount()).isEqualTo(1);
            assertThat(connects).hasValue(2);
        }
    }

    @Test
    void refusedAddressIsNotConnectedTo() throws IOException {
        OkHttpClient client = client(builder -> builder);
        try (MockWebServer old = new MockWebServer();
                MockWebServer forbidden = new MockWebServer();
                MockWebServer allowed = new MockWebServer()) {
            ServiceInstance first = started("old", old, "127.0.0.1", false);
            users.balancer.update(List.of(first));
            call(client);
            users.balancer.update(List.of(
                    first,
                    started("forbidden", forbidden, SecondLoopback.address(), false),
                    started("new", allowed, "127.0.0.1", false)));
            call(client);

            time.advance(LATER);

            await().atMost(SOON).until(() -> resolved.get() == 3 && connects.get() == 2);
            assertThat(forbidden.getRequestCount()).isZero();
        }
    }

    @Test
    void serviceThatIsNotCalledIsLeftAlone() throws IOException {
        users.start();
        call(client(builder -> builder));

        users.start();
        time.advance(LATER);

        assertThat(time.pending()).isZero();
        assertThat(connects).hasValue(1);
    }

    private static ServiceInstance started(String id, MockWebServer server, String host, boolean secure)
            throws IOException {
        for (int i = 0; i < 2; i++) {
            server.enqueue(new MockResponse.Builder().build());
        }
        server.start(InetAddress.getByName(host), 0);
        return ServiceInstance.named("users")
                .id(id)
                .host(host)
                .port(server.getPort())
                .secure(secure)
                .build();
    }

    private OkHttpClient client(UnaryOperator<OkHttpClient.Builder> settings) {
        return users.clients.like(settings.apply(new OkHttpClient.Builder())
                .eventListener(new Counting())
                .build());
    }

    private static void call(OkHttpClient client) throws IOException {
        try (Response response = client.newCall(TestedService.request().build()).execute()) {
            assertThat(response.code()).isEqualTo(200);
        }
    }

    private final class Counting extends EventListener {
        @Override
        public void connectStart(Call call, InetSocketAddress address, Proxy proxy) {
            connects.incrementAndGet();
        }

        @Override
        public void dnsStart(Call call, String host) {
            resolved.incrementAndGet();
        }
    }
}
