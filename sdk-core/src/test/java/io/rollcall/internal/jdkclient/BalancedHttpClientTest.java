package io.rollcall.internal.jdkclient;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.rollcall.event.CallAttemptEvent;
import io.rollcall.http.ServiceCallException;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.call.BodyRecorder;
import io.rollcall.internal.call.shared.CallConfig;
import io.rollcall.internal.okhttp.BalancedClients;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.testing.HttpInstance;
import io.rollcall.time.TimeSource;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import okhttp3.Dispatcher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests typical uses of the JDK's client against real servers. */
class BalancedHttpClientTest {
    private static final String LARGE_BODY = "0123456789".repeat(100_000);

    private final LoadBalancer balancer = LoadBalancer.builder("user-service")
            .randomness(Randomness.seeded(1))
            .policy(ServicePolicy.builder()
                    .strategy(Strategies.roundRobin())
                    .route(Route.when(RequestMatch.header("X-Canary").is("true"))
                            .to(Subset.version("2.x")))
                    .build())
            .build();
    private final List<CallAttemptEvent> attempts = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final BalancedClients clients = new BalancedClients(
            service -> balancer,
            CallRuntime.names(),
            new SdkRuntime(TimeSource.system(), Randomness.perThread(), scheduler, Runnable::run, Runnable::run),
            CallConfig.defaults(Thread::new).withAttemptListener(attempts::add));
    private final BalancedHttpClient client = BalancedHttpClient.wrap(clients.builtInClient());
    private final BalancedHttpClient longTimeoutClient = BalancedHttpClient.wrap(clients.builtInClient()
            .newBuilder()
            .readTimeout(Duration.ofMinutes(2))
            .build());

    private final List<HttpInstance> servers = new ArrayList<>();

    @AfterEach
    void tearDown() {
        servers.forEach(HttpInstance::close);
        clients.close();
        scheduler.shutdownNow();
    }

    @Test
    void callsGoToAllInstances() throws Exception {
        setInstances(start("u-1"), start("u-2"));

        assertThat(Set.of(get(client, "/").body(), get(client, "/").body())).containsExactlyInAnyOrder("u-1", "u-2");
    }

    @Test
    void exposesSameResponsePropertiesAsJdkClient() throws Exception {
        setInstances(HttpInstance.start("user-service", "u-1", exchange -> {
            exchange.getResponseHeaders().add("X-Two", "a");
            exchange.getResponseHeaders().add("X-Two", "b");
            HttpInstance.sendResponse(exchange, 404, "none");
        }));

        HttpResponse<String> response = get(client, "/users/1?full=yes");

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.headers().allValues("x-two")).containsExactly("a", "b");
        assertThat(response.uri()).isEqualTo(URI.create("http://user-service/users/1?full=yes"));
        assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
        assertThat(response.previousResponse()).isEmpty();
    }

    @Test
    void sendsAndReceivesLargeBody() throws Exception {
        setInstances(startEchoServer());

        HttpResponse<String> fixedLengthResponse =
                client.send(post(BodyPublishers.ofString(LARGE_BODY)), BodyHandlers.ofString());
        HttpResponse<String> chunkedResponse = client.send(
                post(BodyPublishers.ofInputStream(
                        () -> new ByteArrayInputStream(LARGE_BODY.getBytes(StandardCharsets.UTF_8)))),
                BodyHandlers.ofString());

        assertThat(fixedLengthResponse.body()).isEqualTo(LARGE_BODY);
        assertThat(chunkedResponse.body()).isEqualTo(LARGE_BODY);
    }

    @Test
    void streamsResponseBody() throws Exception {
        setInstances(startEchoServer());

        try (InputStream body = client.send(post(BodyPublishers.ofString(LARGE_BODY)), BodyHandlers.ofInputStream())
                .body()) {
            assertThat(new String(body.readNBytes(10), StandardCharsets.UTF_8)).isEqualTo("0123456789");
            assertThat(body.readAllBytes()).hasSize(LARGE_BODY.length() - 10);
        }
    }

    @Test
    void allowsMapperToReadBodyStream() throws Exception {
        setInstances(start("u-1"));

        BodyHandler<Integer> firstByte = info -> BodySubscribers.mapping(BodySubscribers.ofInputStream(), body -> {
            try (body) {
                return body.read();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThat(client.sendAsync(requestTo("/").build(), firstByte))
                .succeedsWithin(AWAIT_TIMEOUT)
                .returns((int) 'u', HttpResponse::body);
    }

    @Test
    void allowsDependentStageToReadBody() throws Exception {
        setInstances(start("u-1"));
        AtomicInteger tasks = new AtomicInteger();
        ExecutorService threads = new ThreadPoolExecutor(0, 9, 1, TimeUnit.SECONDS, new SynchronousQueue<>()) {
            @Override
            public void execute(Runnable task) {
                if (tasks.incrementAndGet() == 2) {
                    task.run(); // The first task is the call. The second task obtains the body's value, and it runs
                    // immediately.
                } else {
                    super.execute(task);
                }
            }
        };
        HttpClient inlineClient = BalancedHttpClient.wrap(clients.builtInClient()
                .newBuilder()
                .dispatcher(new Dispatcher(threads))
                .build());

        assertThat(inlineClient
                        .sendAsync(requestTo("/").build(), BodyHandlers.ofLines())
                        .thenApply(response -> response.body().toList()))
                .succeedsWithin(AWAIT_TIMEOUT)
                .isEqualTo(List.of("u-1"));
    }

    @Test
    void readsBodyAsLines() throws Exception {
        setInstances(HttpInstance.start(
                "user-service", "u-1", exchange -> HttpInstance.sendResponse(exchange, 200, "a\nb\nc")));

        try (Stream<String> lines =
                client.send(requestTo("/").build(), BodyHandlers.ofLines()).body()) {
            assertThat(lines).containsExactly("a", "b", "c");
        }
    }

    @Test
    void sendsPostWithoutBody() throws Exception {
        setInstances(startEchoServer());

        HttpRequest request = requestTo("/").POST(BodyPublishers.noBody()).build();

        assertThat(client.send(request, BodyHandlers.ofString()).body()).isEmpty();
    }

    @Test
    void retriesRefusedConnectionOnOtherInstance() throws Exception {
        HttpInstance stoppedServer = start("u-0");
        ServiceInstance deadInstance = stoppedServer.instance().build();
        stoppedServer.close();
        balancer.update(List.of(deadInstance, start("u-1").instance().build()));

        assertThat(get(client, "/").body()).isEqualTo("u-1");
        assertThat(get(client, "/").body()).isEqualTo("u-1");
    }

    @Test
    void routesByHeaders() throws Exception {
        HttpInstance stableServer = start("u-1");
        HttpInstance canary = start("u-2");
        balancer.update(List.of(
                stableServer.instance().version("1.0.0").build(),
                canary.instance().version("2.0.0").build()));

        HttpRequest canaryRequest = requestTo("/").header("x-canary", "true").build();

        assertThat(client.send(canaryRequest, BodyHandlers.ofString()).body()).isEqualTo("u-2");
    }

    @Test
    void failsIfServiceHasNoInstances() {
        setInstances();

        assertThatThrownBy(() -> get(client, "/")).isInstanceOf(ServiceCallException.class);
        assertThat(client.sendAsync(requestTo("/").build(), BodyHandlers.ofString()))
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableThat()
                .withCauseInstanceOf(ServiceCallException.class);
    }

    @Test
    void timesOutIfResponseDoesNotStart() throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        setInstances(startHangingServer(release));

        HttpRequest request = requestTo("/").timeout(Duration.ofSeconds(2)).build();

        assertThatThrownBy(() -> client.send(request, BodyHandlers.ofString()))
                .isInstanceOf(HttpTimeoutException.class)
                .hasMessageContaining(" 2s");
        await().untilAsserted(() -> assertThat(attempts)
                .as("it counts against the instance")
                .extracting(CallAttemptEvent::outcome)
                .containsExactly(Outcome.TIMEOUT));
        release.countDown();
    }

    @Test
    void cancellingTheFutureEndsTheCall() throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        setInstances(startHangingServer(release));
        CompletableFuture<HttpResponse<String>> call =
                longTimeoutClient.sendAsync(requestTo("/").build(), BodyHandlers.ofString());
        await().until(() -> !servers.get(0).requests().isEmpty());

        call.cancel(true);

        await().untilAsserted(
                        () -> assertThat(clients.builtInClient().dispatcher().runningCallsCount())
                                .isZero());
        assertThat(attempts).extracting(CallAttemptEvent::outcome).containsExactly(Outcome.CANCELLED);
        release.countDown();
    }

    @Test
    void closingIdleStreamEndsCall() throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        setInstances(HttpInstance.start("user-service", "u-1", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("a".getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
            awaitRelease(release);
        }));

        InputStream body = longTimeoutClient
                .send(requestTo("/").build(), BodyHandlers.ofInputStream())
                .body();
        assertThat(body.read()).isEqualTo('a');
        body.close();

        await().untilAsserted(
                        () -> assertThat(clients.builtInClient().dispatcher().runningCallsCount())
                                .isZero());
        release.countDown();
    }

    @Test
    void failsIfPublisherFails() {
        setInstances(startEchoServer());

        HttpRequest request = post(BodyPublishers.ofInputStream(() -> new InputStream() {
            @Override
            public int read() {
                throw new UncheckedIOException(new IOException("the file is gone"));
            }
        }));

        assertThatThrownBy(() -> client.send(request, BodyHandlers.ofString()))
                .isInstanceOf(IOException.class)
                .hasStackTraceContaining("the file is gone");
    }

    @Test
    void cancellationDoesNotWaitForPublisher() throws Exception {
        setInstances(startEchoServer());
        CompletableFuture<Void> demandSignal = new CompletableFuture<>();
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        HttpRequest request =
                post(BodyPublishers.fromPublisher(subscriber -> subscriber.onSubscribe(new Flow.Subscription() {
                    @Override
                    public void request(long count) {
                        demandSignal.complete(null);
                    }

                    @Override
                    public void cancel() {
                        cancelled.complete(null);
                    }
                })));
        CompletableFuture<HttpResponse<String>> call = longTimeoutClient.sendAsync(request, BodyHandlers.ofString());
        assertThat(demandSignal).succeedsWithin(AWAIT_TIMEOUT);

        call.cancel(true);

        assertThat(cancelled).succeedsWithin(AWAIT_TIMEOUT);
        await().untilAsserted(
                        () -> assertThat(clients.builtInClient().dispatcher().runningCallsCount())
                                .isZero());
    }

    @Test
    void interruptingTheSenderEndsTheCall() throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        setInstances(startHangingServer(release));
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        Thread sender = new Thread(() -> thrown.complete(catchThrowable(() -> get(longTimeoutClient, "/"))));
        sender.start();
        await().until(() -> !servers.get(0).requests().isEmpty());

        sender.interrupt();

        assertThat(thrown).succeedsWithin(AWAIT_TIMEOUT).isInstanceOf(InterruptedException.class);
        await().untilAsserted(() ->
                assertThat(attempts).extracting(CallAttemptEvent::outcome).containsExactly(Outcome.CANCELLED));
        release.countDown();
    }

    @Test
    void largeBodyOfUnknownLengthIsSentOnce() throws Exception {
        HttpInstance first = startUnavailableServer("u-1");
        HttpInstance second = startUnavailableServer("u-2");
        setInstances(first, second);
        HttpRequest streamedRequest = requestTo("/")
                .PUT(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[BodyRecorder.MAX_BYTES + 1])))
                .build();

        assertThat(client.send(streamedRequest, BodyHandlers.ofString()).statusCode())
                .isEqualTo(503);
        assertThat(first.requests().size() + second.requests().size()).isOne();

        InputStream oneShotStream = new ByteArrayInputStream(new byte[10]);
        client.send(
                requestTo("/")
                        .PUT(BodyPublishers.ofInputStream(() -> oneShotStream))
                        .build(),
                BodyHandlers.ofString());
        assertThat(first.requests().size() + second.requests().size()).isEqualTo(3);
    }

    private static HttpInstance startUnavailableServer(String id) {
        return HttpInstance.start("user-service", id, exchange -> HttpInstance.sendResponse(exchange, 503, id));
    }

    private HttpInstance start(String id) {
        return HttpInstance.start("user-service", id);
    }

    private static HttpInstance startEchoServer() {
        return HttpInstance.start("user-service", "u-1", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            HttpInstance.sendResponse(exchange, 200, body);
        });
    }

    private static HttpInstance startHangingServer(CountDownLatch release) {
        return HttpInstance.start("user-service", "u-1", exchange -> awaitRelease(release));
    }

    private static void awaitRelease(CountDownLatch release) {
        try {
            release.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void setInstances(HttpInstance... instances) {
        servers.addAll(List.of(instances));
        balancer.update(Stream.of(instances).map(i -> i.instance().build()).toList());
    }

    private static HttpRequest.Builder requestTo(String path) {
        return HttpRequest.newBuilder(URI.create("http://user-service" + path));
    }

    private static HttpRequest post(HttpRequest.BodyPublisher body) {
        return requestTo("/").POST(body).build();
    }

    private static HttpResponse<String> get(HttpClient client, String path) throws Exception {
        return client.send(requestTo(path).build(), BodyHandlers.ofString());
    }
}
