package io.rollcall.internal.okhttp.socket;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockResponseBody;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests half-open HTTP/2 connections, on which requests get no response. */
class HalfOpenConnectionTest {
    private static final Duration TIMEOUT = Duration.ofMillis(300);

    /** An HTTP/2 SETTINGS frame with the maximum window size. */
    private static final String SETTINGS = "000006040000000000" + "00047fffffff";

    private static final String WINDOW_UPDATE = "000004080000000000" + "7fff0000";
    /** The response to the client's second request. OkHttp's stream IDs start at 3. */
    private static final String SECOND_RESPONSE = "000001010500000005" + "88";

    private static final int DEFAULT_WINDOW = 65_535;
    private static final int UPLOAD_BYTES = 20_000_000;

    /**
     * The server can complete this body only after it has acknowledged the client's window size. After a smaller body,
     * that acknowledgment could arrive during the next request, and prove that the connection is alive.
     */
    private static final String LARGE_BODY = "x".repeat(DEFAULT_WINDOW + 1);

    private final VirtualScheduler time = new VirtualScheduler();
    private final MockWebServer server = new MockWebServer();
    private final CountDownLatch release = new CountDownLatch(1);
    private final AtomicInteger connectedAttempts = new AtomicInteger();
    private TestedService users = TestedService.onRealTime();
    private OkHttpClient client = new OkHttpClient();
    private TcpProxy proxy = TcpProxy.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));

    @BeforeEach
    void start() {
        server.setDispatcher(new PathDispatcher());
    }

    @AfterEach
    void tearDown() {
        release.countDown();
        users.close();
        proxy.close();
        server.close();
    }

    /** Fault: A dead HTTP/2 connection stays in use if callers implement timeouts by cancelling calls (okhttp#3146). */
    @ParameterizedTest(name = "secure: {0}")
    @ValueSource(booleans = {false, true})
    void replacesConnectionAfterAttemptTimeout(boolean secure) throws Exception {
        startInstance(secure, policy -> policy.attemptTimeout(TIMEOUT));
        assertThat(call("/").join()).isEqualTo("200");

        proxy.stallOpenConnections();
        assertThat(callUntilTimeout("/")).contains("timeout of 300ms has expired");

        assertThat(call("/")).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("200");
        assertThat(call("/")).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("200");
        assertThat(proxy.connections()).isLessThanOrEqualTo(2);
    }

    @Test
    void replacesConnectionAfterCallTimeout() throws Exception {
        startInstance(false, policy -> policy.timeout(TIMEOUT));
        assertThat(call("/").join()).isEqualTo("200");

        proxy.stallOpenConnections();
        assertThat(callUntilTimeout("/")).contains("timeout of 300ms has expired");

        assertThat(call("/")).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("200");
    }

    @Test
    void replacesConnectionAfterHedgesWin() throws Exception {
        startInstance(false, policy -> policy.hedging(Hedging.after(TIMEOUT)));
        users.addInstance(instance("direct", server.getPort()).build());
        assertThat(call("/").join()).isEqualTo("200");

        proxy.stallOpenConnections();
        for (int i = 0; i < 4; i++) {
            time.advance(TIMEOUT);
            assertThat(callUntilTimeout("/")).isEqualTo("200");
        }

        assertThat(call("/")).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("200");
        assertThat(users.attemptSummaries()).endsWith("proxied FIRST SUCCESS");
    }

    @Test
    void keepsRunningCallsOnReplacedConnection() throws Exception {
        startInstance(false, policy -> policy.attemptTimeout(TIMEOUT));
        assertThat(call("/").join()).isEqualTo("200");

        try (Response openResponse = client.newCall(request("/long")).execute()) {
            assertThat(openResponse.body().source().readUtf8Line()).isEqualTo("begun");

            assertThat(callUntilTimeout("/never")).contains("timeout of 300ms has expired");
            assertThat(call("/")).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("200");
            assertThat(proxy.connections()).isEqualTo(2);

            release.countDown();
            assertThat(openResponse.body().string()).isEqualTo("ended");
        }
    }

    @Test
    void keepsConnectionIfAnyCallGetsResponse() throws Exception {
        startInstance(false, policy -> policy.attemptTimeout(TIMEOUT));
        assertThat(call("/").join()).isEqualTo("200");

        time.advance(TIMEOUT);
        CompletableFuture<String> hangingCall = call("/never");
        await().until(() -> server.getRequestCount() == 2);
        time.advance(TIMEOUT.dividedBy(2));
        assertThat(call("/").join()).isEqualTo("200");
        time.advance(TIMEOUT);
        assertThat(hangingCall).succeedsWithin(AWAIT_TIMEOUT).asString().contains("timeout of 300ms has expired");

        assertThat(call("/").join()).isEqualTo("200");
        assertThat(proxy.connections()).isEqualTo(1);
    }

    /** The flow-control window allows the whole body, so only the full socket buffer blocks the client. */
    @Test
    void timesOutUploadThatServerDoesNotRead() throws Exception {
        try (ServerSocket stalledServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            users = TestedService.on(CallRuntime.virtual(time), policy -> policy.timeout(TIMEOUT));
            users.addInstance(instance("stopped", stalledServer.getLocalPort()).build());
            client = users.clients.newBalancedClient(new OkHttpClient.Builder()
                    .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
                    .build());
            CompletableFuture<String> upload = call(request("/")
                    .newBuilder()
                    .post(RequestBody.create(new byte[UPLOAD_BYTES]))
                    .build());
            try (Socket connection = stalledServer.accept()) {
                connection.getOutputStream().write(HexFormat.of().parseHex(SETTINGS + WINDOW_UPDATE));
                awaitFullBuffer(connection);

                await().until(() -> {
                    time.advance(TIMEOUT);
                    return upload.isDone();
                });
            }
            assertThat(upload.join()).contains("timeout of 300ms has expired");
        }
    }

    @Test
    void keepsSlowUploadIfOtherCallIsCancelled() throws Exception {
        try (ServerSocket slowServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            users = TestedService.on(CallRuntime.virtual(time), policy -> policy);
            users.addInstance(instance("slow", slowServer.getLocalPort()).build());
            client = users.clients.newBalancedClient(new OkHttpClient.Builder()
                    .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
                    .readTimeout(AWAIT_TIMEOUT)
                    .writeTimeout(AWAIT_TIMEOUT)
                    .build());
            CompletableFuture<String> cancelledCall = call("/never");
            try (Socket connection = slowServer.accept()) {
                connection.getOutputStream().write(HexFormat.of().parseHex(SETTINGS + WINDOW_UPDATE));
                await().until(() -> connection.getInputStream().available() > 0);
                CompletableFuture<String> upload = call(request("/")
                        .newBuilder()
                        .post(RequestBody.create(new byte[UPLOAD_BYTES]))
                        .build());
                awaitFullBuffer(connection);

                client.dispatcher().runningCalls().stream()
                        .filter(call -> call.request().method().equals("GET"))
                        .forEach(Call::cancel);
                assertThat(cancelledCall)
                        .succeedsWithin(AWAIT_TIMEOUT)
                        .asString()
                        .contains("CANCEL");
                time.advance(InstanceSocket.UNRESPONSIVE_TIMEOUT.plus(TIMEOUT));

                connection.getInputStream().skipNBytes(UPLOAD_BYTES);
                connection.getOutputStream().write(HexFormat.of().parseHex(SECOND_RESPONSE));
                assertThat(upload).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("200");
            }
        }
    }

    private static void awaitFullBuffer(Socket connection) {
        AtomicInteger previousBytes = new AtomicInteger();
        await().until(() -> {
            int availableBytes = connection.getInputStream().available();
            return previousBytes.getAndSet(availableBytes) == availableBytes && availableBytes > DEFAULT_WINDOW;
        });
    }

    private void startInstance(boolean secure, UnaryOperator<ServicePolicy.Builder> policy) throws Exception {
        OkHttpClient.Builder base = new OkHttpClient.Builder().addNetworkInterceptor(chain -> {
            connectedAttempts.incrementAndGet();
            return chain.proceed(chain.request());
        });
        if (secure) {
            Certificate certificate = Certificate.shared("users");
            server.useHttps(certificate.context().getSocketFactory());
            base.sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust());
        } else {
            server.setProtocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE));
            base.protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE));
        }
        server.start(InetAddress.getLoopbackAddress(), 0);
        proxy.close();
        proxy = TcpProxy.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()));
        users = TestedService.on(CallRuntime.virtual(time), policy);
        users.addInstance(
                instance("proxied", proxy.address().getPort()).secure(secure).build());
        client = users.clients.newBalancedClient(base.build());
    }

    private static ServiceInstance.Builder instance(String id, int port) {
        return ServiceInstance.named("users").id(id).host("127.0.0.1").port(port);
    }

    /** Returns the result of a call that ends by a timeout. */
    private String callUntilTimeout(String path) {
        time.advance(TIMEOUT);
        int previousAttempts = connectedAttempts.get();
        CompletableFuture<String> result = call(path);
        await().until(() -> {
            if (connectedAttempts.get() > previousAttempts) { // An earlier timeout says nothing about the connection.
                time.advance(TIMEOUT);
            }
            return result.isDone();
        });
        return result.join();
    }

    /** Makes a call, and returns its status or its failure. */
    private CompletableFuture<String> call(String path) {
        return call(request(path));
    }

    private CompletableFuture<String> call(Request request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (Response response = client.newCall(request).execute()) {
                        response.body().string();
                        return Integer.toString(response.code());
                    } catch (IOException e) {
                        return e.toString();
                    }
                },
                TestedService.NEW_THREAD);
    }

    private static Request request(String path) {
        return new Request.Builder().url("http://users" + path).build();
    }

    private final class PathDispatcher extends Dispatcher {
        @Override
        public MockResponse dispatch(RecordedRequest request) throws InterruptedException {
            if (request.getTarget().equals("/never")) {
                release.await();
            }
            MockResponse.Builder response = new MockResponse.Builder();
            return request.getTarget().equals("/long")
                    ? response.body(new TwoPartBody()).build()
                    : response.body(LARGE_BODY).build();
        }
    }

    private final class TwoPartBody implements MockResponseBody {
        @Override
        public long getContentLength() {
            return -1;
        }

        @Override
        public void writeTo(BufferedSink sink) throws IOException {
            sink.writeUtf8("begun\n").flush();
            try {
                release.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            sink.writeUtf8("ended");
        }
    }
}
