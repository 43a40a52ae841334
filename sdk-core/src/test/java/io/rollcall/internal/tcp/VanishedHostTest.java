package io.rollcall.internal.tcp;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpHandler;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.InternalLoadBalancer;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.SocketEffect;
import okhttp3.Call;
import okhttp3.ConnectionSpec;
import okhttp3.EventListener;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.TlsVersion;
import okio.BufferedSink;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests calls to an instance that never responds, while a fake table says that its host acknowledges nothing. */
class VanishedHostTest {
    private static final Request GET = TestedService.request().build();
    private static final String LOST_MESSAGE = "the host stopped acknowledging data";

    private final VirtualScheduler time = new VirtualScheduler();
    private final FakeTable table = new FakeTable();
    private final CountDownLatch requestArrived = new CountDownLatch(1);

    @AutoClose
    private TestedService users = service(policy -> policy);

    private OkHttpClient client = users.client();

    /** Fault: A host loses power, and nobody closes its pooled connections. A call waits 16 minutes, or forever. */
    @ParameterizedTest(name = "secure: {0}")
    @ValueSource(booleans = {false, true})
    void movesGetAfterThreeRetransmissions(boolean secure) throws Exception {
        Certificate certificate = Certificate.of("users");
        // With TLS 1.3, the client reads a session ticket after the request, at an unknown point in virtual time.
        ConnectionSpec tls12 = new ConnectionSpec.Builder(ConnectionSpec.MODERN_TLS)
                .tlsVersions(TlsVersion.TLS_1_2)
                .build();
        client = client.newBuilder()
                .connectionSpecs(List.of(tls12, ConnectionSpec.CLEARTEXT))
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust())
                .build();
        HttpInstance first = secure
                ? HttpInstance.secure("users", "u-1", certificate, hangingHandler())
                : HttpInstance.start("users", "u-1", hangingHandler());
        users.servers.add(first);
        users.addInstance(first.instance().secure(secure).build());
        stopAcknowledging(first);
        users.start();

        CompletableFuture<String> call = send(GET);
        advanceSeconds(2, call);

        assertThat(call).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("u-2");
        awaitCondition(() -> users.inFlight() == 0);
    }

    @Test
    void movesWithoutRetryBudget() throws Exception {
        stopAcknowledging(users.start(hangingHandler()));
        users.start();
        CompletableFuture<String> call = send(GET);
        advanceSeconds(1, call);
        time.advance(Duration.ofMillis(500));
        while (InternalLoadBalancer.retryBudget(users.balancer).acquire(true)) {
            // Use up the budget.
        }

        time.advance(Duration.ofMillis(500));

        assertThat(call).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("u-2");
    }

    @Test
    void doesNotTreatReusedConnectionAsStale() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        HttpInstance first = users.start(exchange -> {
            if (requests.incrementAndGet() == 1) {
                HttpInstance.sendResponse(exchange, 200, "u-1");
            } else {
                hangingHandler().handle(exchange);
            }
        });
        users.fetchBody(GET);
        stopAcknowledging(first);

        CompletableFuture<String> call = send(GET);

        assertThat(resultAfterThirtySeconds(call)).contains(LOST_MESSAGE, "there is no other instance");
        assertThat(requests).hasValue(2);
    }

    @Test
    void failsPostAfterThirtySecondsWithoutSendingItAgain() throws Exception {
        stopAcknowledging(users.start(hangingHandler()));
        HttpInstance second = users.start();

        assertThat(resultAfterThirtySeconds(send(TestedService.post("order"))))
                .contains(LOST_MESSAGE, "may have been processed");
        assertThat(second.requests()).isEmpty();
    }

    @Test
    void waitsIfNoAttemptIsLeft() throws Exception {
        users.close();
        users = service(policy -> policy.retry(RetryPolicy.builder().attempts(1).build()));
        client = users.client();
        stopAcknowledging(users.start(hangingHandler()));
        users.start();

        assertThat(resultAfterThirtySeconds(send(GET))).contains(LOST_MESSAGE);
    }

    @Test
    void waitsIfNoOtherInstanceAcceptsConnections() throws Exception {
        stopAcknowledging(users.start(hangingHandler()));
        users.start().close();

        assertThat(resultAfterThirtySeconds(send(GET))).contains(LOST_MESSAGE);
        awaitCondition(() -> users.inFlight() == 0);
    }

    @Test
    void waitsIfRequestMayNotUseTheOtherInstance() throws Exception {
        stopAcknowledging(users.start(hangingHandler()));
        HttpInstance zeroWeightInstance = HttpInstance.start("users", "u-2");
        users.servers.add(zeroWeightInstance);
        users.addInstance(zeroWeightInstance.instance().weight(0).build());

        assertThat(resultAfterThirtySeconds(send(GET))).contains(LOST_MESSAGE);
    }

    @Test
    void movesCustomBodyThatCanBeReplayed() throws Exception {
        stopAcknowledging(users.start(hangingHandler()));
        users.start();
        CountDownLatch bodyWritten = observeEndOfBody();

        CompletableFuture<String> call = send(put(() -> new ByteArrayInputStream(new byte[10])));
        assertThat(bodyWritten.await(60, TimeUnit.SECONDS)).isTrue();
        advanceSeconds(2, call);

        assertThat(call).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("u-2");
    }

    @Test
    void waitsIfCustomBodyIsConsumed() throws Exception {
        stopAcknowledging(users.start(hangingHandler()));
        users.start();
        InputStream stream = new ByteArrayInputStream(new byte[10]);

        assertThat(resultAfterThirtySeconds(send(put(() -> stream)))).contains(LOST_MESSAGE, "cannot be replayed");
    }

    @Test
    void retriesHttp2RequestOnlyAfterThirtySeconds() throws Exception {
        client = users.clients.newBalancedClient(new OkHttpClient.Builder()
                .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
                .readTimeout(Duration.ZERO)
                .build());
        MockWebServer first = startHttp2Server(new MockResponse.Builder().onResponseStart(SocketEffect.Stall.INSTANCE));
        startHttp2Server(new MockResponse.Builder().body("second"));
        table.set(first.getPort(), 100, 3);
        requestArrived.countDown();

        CompletableFuture<String> call = send(GET);
        assertThat(first.takeRequest(60, TimeUnit.SECONDS)).isNotNull();
        advanceSeconds(29, call);
        assertThat(call).isNotDone();
        // The server's last frame may have arrived late, which restarts the silence.
        awaitCondition(() -> {
            time.advance(Duration.ofMillis(500));
            return call.isDone();
        });

        assertThat(call).isCompletedWithValue("second");
    }

    private MockWebServer startHttp2Server(MockResponse.Builder response) throws IOException {
        MockWebServer server = new MockWebServer();
        server.setProtocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE));
        server.enqueue(response.build());
        return users.start(server);
    }

    private TestedService service(UnaryOperator<ServicePolicy.Builder> policy) {
        return TestedService.on(CallRuntime.virtual(time), CallRuntime.config().withTcpTable(table), policy);
    }

    private HttpHandler hangingHandler() {
        return exchange -> {
            exchange.getRequestBody().readAllBytes();
            requestArrived.countDown();
            users.hang();
        };
    }

    private void stopAcknowledging(HttpInstance instance) {
        ServiceInstance address = instance.instance().build();
        table.set(address.port(), 100, 3);
    }

    /** Starts a call, and waits until the first instance has read the request. */
    private CompletableFuture<String> send(Request request) throws InterruptedException {
        CompletableFuture<String> call = CompletableFuture.supplyAsync(
                () -> {
                    try (Response response = client.newCall(request).execute()) {
                        return response.body().string();
                    } catch (IOException e) {
                        return e.toString();
                    }
                },
                TestedService.NEW_THREAD);
        assertThat(requestArrived.await(60, TimeUnit.SECONDS)).isTrue();
        return call;
    }

    /**
     * Returns a latch that opens once Rollcall knows that the request body is complete. OkHttp reports the end of a
     * chunked body only after flushing it, so the instance may read the whole request earlier.
     */
    private CountDownLatch observeEndOfBody() {
        CountDownLatch bodyWritten = new CountDownLatch(1);
        EventListener listener = new EventListener() {
            @Override
            public void requestBodyEnd(Call call, long byteCount) {
                bodyWritten.countDown();
            }
        };
        client = client.newBuilder()
                .addNetworkInterceptor(chain -> {
                    chain.call().addEventListener(listener); // Runs after Rollcall's listener, which was added first.
                    return chain.proceed(chain.request());
                })
                .build();
        return bodyWritten;
    }

    private String resultAfterThirtySeconds(CompletableFuture<String> call) throws Exception {
        advanceSeconds(29, call);
        assertThat(call).isNotDone();
        advanceSeconds(1, call);
        return call.get(60, TimeUnit.SECONDS);
    }

    /** Advances time one check at a time, and waits for each background reading to schedule the next check. */
    private void advanceSeconds(int seconds, CompletableFuture<String> call) {
        for (int i = 0; i < 2 * seconds; i++) {
            time.advance(Duration.ofMillis(500));
            awaitCondition(() -> time.pending() > 0 || call.isDone());
        }
    }

    private static void awaitCondition(Callable<Boolean> condition) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(condition);
    }

    private static Request put(Supplier<InputStream> content) {
        return TestedService.request()
                .put(new RequestBody() {
                    @Override
                    public MediaType contentType() {
                        return MediaType.get("application/octet-stream");
                    }

                    @Override
                    public void writeTo(BufferedSink sink) throws IOException {
                        sink.write(content.get().readAllBytes());
                    }
                })
                .build();
    }
}
