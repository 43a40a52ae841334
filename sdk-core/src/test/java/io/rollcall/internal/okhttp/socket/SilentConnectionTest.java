package io.rollcall.internal.okhttp.socket;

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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests half-open HTTP/2 connections, on which requests get no response. */
class SilentConnectionTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration TICK = Duration.ofMillis(300);

    /** An HTTP/2 SETTINGS frame with the maximum window size. */
    private static final String SETTINGS = "000006040000000000" + "00047fffffff";

    private static final String WINDOW_UPDATE = "000004080000000000" + "7fff0000";
    /** The response to the client's second request. OkHttp's stream IDs start at 3. */
    private static final String OK_TO_THE_SECOND = "000001010500000005" + "88";

    private static final int DEFAULT_WINDOW = 65_535;
    private static final int UPLOAD = 20_000_000;

    private final VirtualScheduler time = new VirtualScheduler();
    private final MockWebServer server = new MockWebServer();
    private final CountDownLatch free = new CountDownLatch(1);
    private TestedService users = TestedService.onRealTime();
    private OkHttpClient client = new OkHttpClient();
    private TcpProxy way = TcpProxy.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));

    @BeforeEach
    void start() {
        server.setDispatcher(new ByPath());
    }

    @AfterEach
    void end() {
        free.countDown();
        users.close();
        way.close();
        server.close();
    }

    @ParameterizedTest(name = "secure: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("F58")
    void oneLateCallIsEnough(boolean secure) throws Exception {
        offer(secure, policy -> policy.attemptTimeout(TICK));
        assertThat(call("/").join()).isEqualTo("200");

        way.stallOpenConnections();
        assertThat(late("/")).contains("timeout of 300ms has expired");

        assertThat(call("/")).succeedsWithin(SOON).isEqualTo("200");
        assertThat(call("/")).succeedsWithin(SOON).isEqualTo("200");
        assertThat(way.connections()).isLessThanOrEqualTo(2);
    }

    @Test
    @Tag("F58")
    void boundOfTheCall() throws Exception {
        offer(false, policy -> policy.timeout(TICK));
        assertThat(call("/").join()).isEqualTo("200");

        way.stallOpenConnections();
        assertThat(late("/")).contains("timeout of 300ms has expired");

        assertThat(call("/")).succeedsWithin(SOON).isEqualTo("200");
    }

    @Test
    @Tag("F58")
    void hedgedCalls() throws Exception {
        offer(false, policy -> policy.hedging(Hedging.after(TICK)));
        users.offer(instance("direct", server.getPort()).build());
        assertThat(call("/").join()).isEqualTo("200");

        way.stallOpenConnections();
        for (int i = 0; i < 4; i++) {
            time.advance(TICK);
            assertThat(late("/")).isEqualTo("200");
        }

        assertThat(call("/")).succeedsWithin(SOON).isEqualTo("200");
        assertThat(users.kinds()).endsWith("proxied FIRST SUCCESS");
    }

    @Test
    @Tag("F58")
    void callsThatRunGoOn() throws Exception {
        offer(false, policy -> policy.attemptTimeout(TICK));
        try (Response running = client.newCall(request("/long")).execute()) {
            assertThat(running.body().source().readUtf8Line()).isEqualTo("begun");

            assertThat(late("/never")).contains("timeout of 300ms has expired");
            assertThat(call("/")).succeedsWithin(SOON).isEqualTo("200");
            assertThat(way.connections()).isEqualTo(2);

            free.countDown();
            assertThat(running.body().string()).isEqualTo("ended");
        }
    }

    @Test
    @Tag("F58")
    void anAnswerToAnyCallIsASign() throws Exception {
        offer(false, policy -> policy.attemptTimeout(TICK));
        assertThat(call("/").join()).isEqualTo("200");

        time.advance(TICK);
        CompletableFuture<String> never = call("/never");
        await().atMost(SOON).until(() -> server.getRequestCount() == 2);
        time.advance(TICK.dividedBy(2));
        assertThat(call("/").join()).isEqualTo("200");
        time.advance(TICK);
        assertThat(never).succeedsWithin(SOON).asString().contains("timeout of 300ms has expired");

        assertThat(call("/").join()).isEqualTo("200");
        assertThat(way.connections()).isEqualTo(1);
    }

    /** The flow-control window allows the whole body, so only the full socket buffer blocks the client. */
    @Test
    @Tag("F58")
    void uploadThatNobodyReads() throws Exception {
        try (ServerSocket stopped = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            users = TestedService.on(CallRuntime.virtual(time), policy -> policy.timeout(TICK));
            users.offer(instance("stopped", stopped.getLocalPort()).build());
            client = users.clients.like(new OkHttpClient.Builder()
                    .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
                    .build());
            CompletableFuture<String> upload = call(request("/")
                    .newBuilder()
                    .post(RequestBody.create(new byte[UPLOAD]))
                    .build());
            try (Socket connection = stopped.accept()) {
                connection.getOutputStream().write(HexFormat.of().parseHex(SETTINGS + WINDOW_UPDATE));
                awaitFull(connection);

                await().atMost(SOON).until(() -> {
                    time.advance(TICK);
                    return upload.isDone();
                });
            }
            assertThat(upload.join()).contains("timeout of 300ms has expired");
        }
    }

    @Test
    @Tag("F58")
    void uploadBesideACancelledCall() throws Exception {
        try (ServerSocket slow = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            users = TestedService.on(CallRuntime.virtual(time), policy -> policy);
            users.offer(instance("slow", slow.getLocalPort()).build());
            client = users.clients.like(new OkHttpClient.Builder()
                    .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
                    .build());
            CompletableFuture<String> cancelled = call("/never");
            try (Socket connection = slow.accept()) {
                connection.getOutputStream().write(HexFormat.of().parseHex(SETTINGS + WINDOW_UPDATE));
                await().atMost(SOON).until(() -> connection.getInputStream().available() > 0);
                CompletableFuture<String> upload = call(request("/")
                        .newBuilder()
                        .post(RequestBody.create(new byte[UPLOAD]))
                        .build());
                awaitFull(connection);

                client.dispatcher().runningCalls().stream()
                        .filter(call -> call.request().method().equals("GET"))
                        .forEach(Call::cancel);
                assertThat(cancelled).succeedsWithin(SOON).asString().contains("CANCEL");
                time.advance(InstanceSocket.UNRESPONSIVE_TIMEOUT.plus(TICK));

                connection.getInputStream().skipNBytes(UPLOAD);
                connection.getOutputStream().write(HexFormat.of().parseHex(OK_TO_THE_SECOND));
                assertThat(upload).succeedsWithin(SOON).isEqualTo("200");
            }
        }
    }

    private static void awaitFull(Socket connection) {
        AtomicInteger arrived = new AtomicInteger();
        await().atMost(SOON).until(() -> {
            int now = connection.getInputStream().available();
            return arrived.getAndSet(now) == now && now > DEFAULT_WINDOW;
        });
    }

    private void offer(boolean secure, UnaryOperator<ServicePolicy.Builder> policy) throws Exception {
        OkHttpClient.Builder base = new OkHttpClient.Builder();
        if (secure) {
            Certificate certificate = Certificate.of("users");
            server.useHttps(certificate.context().getSocketFactory());
            base.sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust());
        } else {
            server.setProtocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE));
            base.protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE));
        }
        server.start(InetAddress.getLoopbackAddress(), 0);
        way.close();
        way = TcpProxy.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()));
        users = TestedService.on(CallRuntime.virtual(time), policy);
        users.offer(instance("proxied", way.address().getPort()).secure(secure).build());
        client = users.clients.like(base.build());
    }

    private static ServiceInstance.Builder instance(String id, int port) {
        return ServiceInstance.named("users").id(id).host("127.0.0.1").port(port);
    }

    /** Returns the result of a call that ends by a timeout. */
    private String late(String path) {
        time.advance(TICK);
        CompletableFuture<String> result = call(path);
        await().atMost(SOON).until(() -> {
            time.advance(TICK);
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
                TestedService.OWN_THREAD);
    }

    private static Request request(String path) {
        return new Request.Builder().url("http://users" + path).build();
    }

    private final class ByPath extends Dispatcher {
        @Override
        public MockResponse dispatch(RecordedRequest request) throws InterruptedException {
            if (request.getTarget().equals("/never")) {
                free.await();
            }
            MockResponse.Builder response = new MockResponse.Builder();
            return request.getTarget().equals("/long")
                    ? response.body(new InTwoParts()).build()
                    : response.build();
        }
    }

    private final class InTwoParts implements MockResponseBody {
        @Override
        public long getContentLength() {
            return -1;
        }

        @Override
        public void writeTo(BufferedSink sink) throws IOException {
            sink.writeUtf8("begun\n").flush();
            try {
                free.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            sink.writeUtf8("ended");
        }
    }
}
