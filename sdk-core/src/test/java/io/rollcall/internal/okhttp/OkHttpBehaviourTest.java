package io.rollcall.internal.okhttp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.internal.okhttp.caller.DispatcherExecutor;
import io.rollcall.testing.HttpInstance;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownServiceException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;
import javax.net.SocketFactory;
import okhttp3.Cache;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.ConnectionSpec;
import okhttp3.Cookie;
import okhttp3.CookieJar;
import okhttp3.EventListener;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the documented behavior of a plain OkHttp client with that of a balanced client. */
class OkHttpBehaviourTest {
    @TempDir
    Path directory = Path.of("");

    private final TestedService users = TestedService.onRealTime();

    @AfterEach
    void tearDown() {
        users.close();
    }

    @Test
    void authenticatesWithinOneAttempt() throws IOException {
        HttpInstance first = users.start(exchange -> {
            boolean authorized = exchange.getRequestHeaders().containsKey("Authorization");
            HttpInstance.sendResponse(exchange, authorized ? 200 : 401, authorized ? "in" : "out");
        });
        HttpInstance second = users.start();
        OkHttpClient base = new OkHttpClient.Builder()
                .authenticator((route, response) -> response.request()
                        .newBuilder()
                        .header("Authorization", "secret")
                        .build())
                .build();

        assertThat(bodies(base, first)).containsExactly("in", "in");

        assertThat(first.requests()).hasSize(4);
        assertThat(second.requests()).isEmpty();
        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST SUCCESS");
    }

    @Test
    void doesNotRetry408UnlikePlainOkHttp() throws IOException {
        AtomicInteger requestCount = new AtomicInteger();
        HttpInstance instance = users.start(exchange -> {
            requestCount.incrementAndGet();
            HttpInstance.sendResponse(exchange, 408, "");
        });

        assertThat(status(new OkHttpClient(), url(instance))).isEqualTo(408);
        assertThat(requestCount).hasValue(2);

        assertThat(status(users.client(), "http://users/")).isEqualTo(408);
        assertThat(requestCount).hasValue(3);
    }

    @Test
    void compressedBodiesAreRead() throws IOException {
        HttpInstance instance = users.start(OkHttpBehaviourTest::respondWithGzip);

        assertThat(bodies(new OkHttpClient(), instance)).containsExactly("compressed", "compressed");
    }

    @Test
    void sendsCookiesWithRetry() throws IOException {
        HttpInstance first = users.start(exchange -> {
            exchange.getResponseHeaders().set("Set-Cookie", "session=7");
            HttpInstance.sendResponse(exchange, 503, "");
        });
        users.start(exchange -> HttpInstance.sendResponse(
                exchange, 200, String.valueOf(exchange.getRequestHeaders().getFirst("Cookie"))));
        OkHttpClient client = users.clients.newBalancedClient(
                new OkHttpClient.Builder().cookieJar(new InMemoryCookieJar()).build());

        assertThat(fetchBody(client, "http://users/")).isEqualTo("session=7");
        assertThat(first.requests()).hasSize(1);
    }

    @Test
    void revalidatesCachedResponse() throws IOException {
        users.start(exchange -> {
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            exchange.getResponseHeaders().set("Cache-Control", "no-cache");
            boolean conditional = exchange.getRequestHeaders().containsKey("If-None-Match");
            if (conditional) {
                exchange.sendResponseHeaders(304, -1);
            } else {
                HttpInstance.sendResponse(exchange, 200, "cached");
            }
        });
        try (Cache cache = new Cache(directory.toFile(), 100_000)) {
            OkHttpClient client = users.clients.newBalancedClient(
                    new OkHttpClient.Builder().cache(cache).build());

            assertThat(fetchBody(client, "http://users/")).isEqualTo("cached");
            try (Response response = client.newCall(get("http://users/")).execute()) {
                assertThat(response.body().string()).isEqualTo("cached");
                assertThat(Objects.requireNonNull(response.networkResponse()).code())
                        .isEqualTo(304);
                assertThat(response.cacheResponse()).isNotNull();
            }
        }
    }

    @Test
    void proxyIsNotUsedForServices() throws IOException {
        users.start();
        OkHttpClient client = users.clients.newBalancedClient(new OkHttpClient.Builder()
                .proxy(new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved("no.such.proxy", 3128)))
                .build());

        assertThat(fetchBody(client, "http://users/")).isEqualTo("u-1");
    }

    @Test
    void proxySelectorIsNotAskedForServices() throws IOException {
        HttpInstance instance = users.start();
        List<String> selectedHosts = new CopyOnWriteArrayList<>();
        OkHttpClient client = users.clients.newBalancedClient(new OkHttpClient.Builder()
                .proxySelector(new ProxySelector() {
                    @Override
                    public List<Proxy> select(URI uri) {
                        selectedHosts.add(uri.getHost());
                        return List.of(Proxy.NO_PROXY);
                    }

                    @Override
                    public void connectFailed(URI uri, SocketAddress address, IOException e) {}
                })
                .build());

        assertThat(fetchBody(client, "http://users/")).isEqualTo("u-1");
        assertThat(fetchBody(client, url(instance))).isEqualTo("u-1");

        assertThat(selectedHosts).containsExactly("127.0.0.1");
    }

    @Test
    void connectionsAreShared() throws IOException {
        users.start();
        OkHttpClient base = new OkHttpClient();

        assertThat(fetchBody(users.clients.newBalancedClient(base), "http://users/"))
                .isEqualTo("u-1");
        assertThat(fetchBody(users.clients.newBalancedClient(base), "http://users/"))
                .isEqualTo("u-1");

        assertThat(users.pool().connectionCount()).isEqualTo(1);
    }

    @Test
    void ignoresPerHostLimitOfBaseDispatcher() throws IOException {
        users.startHanging();
        OkHttpClient base = new OkHttpClient();
        OkHttpClient client = users.clients.newBalancedClient(base);
        for (int i = 0; i < 20; i++) {
            client.newCall(get("http://users/")).enqueue(new NoOpCallback());
        }

        assertThat(client.dispatcher().runningCallsCount()).isEqualTo(20);
        assertThat(DispatcherExecutor.threadsOf(client))
                .isSameAs(base.dispatcher().executorService());
        assertThat(base.dispatcher().getMaxRequestsPerHost()).isEqualTo(5);
        client.dispatcher().cancelAll();
    }

    @Test
    void keepsIdleConnectionToEachInstance() throws IOException {
        for (int i = 0; i < 8; i++) {
            users.start();
        }
        OkHttpClient client = users.clients.newBalancedClient(new OkHttpClient());
        for (int round = 0; round < 3; round++) {
            for (HttpInstance instance : users.servers) {
                users.balancer.update(List.of(instance.instance().build()));
                fetchBody(client, "http://users/");
            }
        }

        assertThat(users.servers).extracting(HttpInstance::connectionCount).containsOnly(1L);
    }

    @Test
    void obeysConnectionSpecs() {
        HttpInstance instance = users.start();
        users.start();
        OkHttpClient base = new OkHttpClient.Builder()
                .connectionSpecs(List.of(ConnectionSpec.MODERN_TLS))
                .build();

        assertThatThrownBy(() -> status(base, url(instance))).isInstanceOf(UnknownServiceException.class);
        assertThatThrownBy(() -> status(users.clients.newBalancedClient(base), "http://users/"))
                .isInstanceOf(UnknownServiceException.class);

        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST CANCELLED");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsAllAttemptsToOneEventListener(boolean bounded) throws IOException {
        try (TestedService users =
                TestedService.on(CallRuntime.real(), p -> bounded ? p.attemptTimeout(Duration.ofMinutes(1)) : p)) {
            users.start(503);
            users.start();
            List<Call> calls = new CopyOnWriteArrayList<>();
            List<String> events = new CopyOnWriteArrayList<>();
            OkHttpClient client = users.clients.newBalancedClient(new OkHttpClient.Builder()
                    .eventListenerFactory(call -> {
                        calls.add(call);
                        return new EventRecorder(events);
                    })
                    .build());

            assertThat(fetchBody(client, "http://users/")).isEqualTo("u-2");

            assertThat(calls).hasSize(1);
            assertThat(events)
                    .containsExactlyInAnyOrder(
                            "callStart", "connected", "headers 503", "connected", "headers 200", "callEnd")
                    .startsWith("callStart");
        }
    }

    @Test
    void rejectsCustomSocketFactory() {
        OkHttpClient base = new OkHttpClient.Builder()
                .socketFactory(new CustomSocketFactory())
                .build();

        assertThatThrownBy(() -> users.clients.newBalancedClient(base))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("base.socketFactory");
    }

    /**
     * Returns the body that the plain client gets from {@code instance}, and the body that a balanced client gets from
     * the service.
     */
    private List<String> bodies(OkHttpClient base, HttpInstance instance) throws IOException {
        return List.of(
                fetchBody(base, url(instance)), fetchBody(users.clients.newBalancedClient(base), "http://users/"));
    }

    private static void respondWithGzip(HttpExchange exchange) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(bytes)) {
            zip.write("compressed".getBytes(StandardCharsets.UTF_8));
        }
        exchange.getResponseHeaders().set("Content-Encoding", "gzip");
        exchange.sendResponseHeaders(200, bytes.size());
        exchange.getResponseBody().write(bytes.toByteArray());
    }

    private static String url(HttpInstance instance) {
        return "http://" + instance.instance().build().authority() + "/";
    }

    private static Request get(String url) {
        return new Request.Builder().url(url).build();
    }

    private static String fetchBody(OkHttpClient client, String url) throws IOException {
        try (Response response = client.newCall(get(url)).execute()) {
            return response.body().string();
        }
    }

    private static int status(OkHttpClient client, String url) throws IOException {
        try (Response response = client.newCall(get(url)).execute()) {
            return response.code();
        }
    }

    private static final class NoOpCallback implements Callback {
        @Override
        public void onFailure(Call call, IOException e) {}

        @Override
        public void onResponse(Call call, Response response) {
            response.close();
        }
    }

    private static final class CustomSocketFactory extends SocketFactory {
        @Override
        public Socket createSocket(String host, int port) {
            return new Socket();
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
            return new Socket();
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            return new Socket();
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
            return new Socket();
        }
    }

    private static final class InMemoryCookieJar implements CookieJar {
        private final Map<String, List<Cookie>> cookiesByHost = new ConcurrentHashMap<>();

        @Override
        public void saveFromResponse(HttpUrl url, List<Cookie> cookies) {
            cookiesByHost.put(url.host(), cookies);
        }

        @Override
        public List<Cookie> loadForRequest(HttpUrl url) {
            return cookiesByHost.getOrDefault(url.host(), List.of());
        }
    }

    private static final class EventRecorder extends EventListener {
        private final List<String> events;

        private EventRecorder(List<String> events) {
            this.events = events;
        }

        @Override
        public void callStart(Call call) {
            events.add("callStart");
        }

        @Override
        public void connectEnd(Call call, InetSocketAddress address, Proxy proxy, @Nullable Protocol protocol) {
            events.add("connected");
        }

        @Override
        public void responseHeadersEnd(Call call, Response response) {
            events.add("headers " + response.code());
        }

        @Override
        public void callEnd(Call call) {
            events.add("callEnd");
        }
    }
}
