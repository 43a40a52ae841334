package io.rollcall.internal.jdkclient;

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
import io.rollcall.internal.okhttp.request.ServiceNames;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests typical uses of the JDK's client against real servers. */
class BalancedHttpClientTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String LARGE = "0123456789".repeat(100_000);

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
            ServiceNames.declared(Set.of()),
            new SdkRuntime(TimeSource.system(), Randomness.perThread(), scheduler, Runnable::run, Runnable::run),
            CallConfig.on(Thread::new).withAttempts(attempts::add));
    private final BalancedHttpClient client = BalancedHttpClient.over(clients.builtInClient());
    /** A client without a read timeout. */
    private final BalancedHttpClient patient = BalancedHttpClient.over(clients.builtInClient()
            .newBuilder()
            .readTimeout(Duration.ofMinutes(2))
            .build());

    private final List<HttpInstance> running = new ArrayList<>();

    @AfterEach
    void end() {
        running.forEach(HttpInstance::close);
        clients.close();
        scheduler.shutdownNow();
    }

    @Test
    void callsGoToAllInstances() throws Exception {
        offer(start("u-1"), start("u-2"));

        assertThat(Set.of(get(client, "/").body(), get(client, "/").body())).containsExactlyInAnyOrder("u-1", "u-2");
    }

    @Test
    void aResponseTellsWhatTheJdksClientWouldTell() throws Exception {
        offer(HttpInstance.start("user-service", "u-1", exchange -> {
            exchange.getResponseHeaders().add("X-Two", "a");
            exchange.getResponseHeaders().add("X-Two", "b");
            HttpInstance.answer(exchange, 404, "none");
        }));

        HttpResponse<String> response = get(client, "/users/1?full=yes");

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.headers().allValues("x-two")).containsExactly("a", "b");
        assertThat(response.uri()).isEqualTo(URI.create("http://user-service/users/1?full=yes"));
        assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
        assertThat(response.previousResponse()).isEmpty();
    }

    @Test
    void aLargeBodyIsSentAndReceivedWhole() throws Exception {
        offer(echo());

        HttpResponse<String> known = client.send(post(BodyPublishers.ofString(LARGE)), BodyHandlers.ofString());
        HttpResponse<String> streamed = client.send(
                post(BodyPublishers.ofInputStream(
                        () -> new ByteArrayInputStream(LARGE.getBytes(StandardCharsets.UTF_8)))),
                BodyHandlers.ofString());

        assertThat(known.body()).isEqualTo(LARGE);
        assertThat(streamed.body()).isEqualTo(LARGE);
    }

    @Test
    void aStreamedBodyIsReadPieceByPiece() throws Exception {
        offer(echo());

        try (InputStream body = client.send(post(BodyPublishers.ofString(LARGE)), BodyHandlers.ofInputStream())
                .body()) {
            assertThat(new String(body.readNBytes(10), StandardCharsets.UTF_8)).isEqualTo("0123456789");
            assertThat(body.readAllBytes()).hasSize(LARGE.length() - 10);
        }
    }

    @Test
    void mappedStream() throws Exception {
        offer(start("u-1"));

        BodyHandler<Integer> firstByte = info -> BodySubscribers.mapping(BodySubscribers.ofInputStream(), body -> {
            try (body) {
                return body.read();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThat(client.sendAsync(to("/").build(), firstByte))
                .succeedsWithin(SOON)
                .returns((int) 'u', HttpResponse::body);
    }

    @Test
    void stageThatReads() throws Exception {
        offer(start("u-1"));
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
        HttpClient eager = BalancedHttpClient.over(clients.builtInClient()
                .newBuilder()
                .dispatcher(new Dispatcher(threads))
                .build());

        assertThat(eager.sendAsync(to("/").build(), BodyHandlers.ofLines())
                        .thenApply(response -> response.body().toList()))
                .succeedsWithin(SOON)
                .isEqualTo(List.of("u-1"));
    }

    @Test
    void linesComeAsTheyAreSent() throws Exception {
        offer(HttpInstance.start("user-service", "u-1", exchange -> HttpInstance.answer(exchange, 200, "a\nb\nc")));

        try (Stream<String> lines =
                client.send(to("/").build(), BodyHandlers.ofLines()).body()) {
            assertThat(lines).containsExactly("a", "b", "c");
        }
    }

    @Test
    void aPostWithoutBodyIsSent() throws Exception {
        offer(echo());

        HttpRequest request = to("/").POST(BodyPublishers.noBody()).build();

        assertThat(client.send(request, BodyHandlers.ofString()).body()).isEmpty();
    }

    @Test
    @Tag("F32")
    void aRefusedConnectionIsTriedElsewhere() throws Exception {
        HttpInstance gone = start("u-0");
        ServiceInstance refusing = gone.instance().build();
        gone.close();
        balancer.update(List.of(refusing, start("u-1").instance().build()));

        assertThat(get(client, "/").body()).isEqualTo("u-1");
        assertThat(get(client, "/").body()).isEqualTo("u-1");
    }

    @Test
    void routesGoByHeadersAndByAttributesOfTheClient() throws Exception {
        HttpInstance old = start("u-1");
        HttpInstance canary = start("u-2");
        balancer.update(List.of(
                old.instance().version("1.0.0").build(),
                canary.instance().version("2.0.0").build()));

        HttpRequest marked = to("/").header("x-canary", "true").build();
        BalancedHttpClient forCanary = client.with(RequestContext.of("x-canary", "true"));

        assertThat(client.send(marked, BodyHandlers.ofString()).body()).isEqualTo("u-2");
        assertThat(get(forCanary, "/").body()).isEqualTo("u-2");
    }

    @Test
    void aServiceWithoutInstancesFailsTheCall() {
        offer();

        assertThatThrownBy(() -> get(client, "/")).isInstanceOf(ServiceCallException.class);
        assertThat(client.sendAsync(to("/").build(), BodyHandlers.ofString()))
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableThat()
                .withCauseInstanceOf(ServiceCallException.class);
    }

    @Test
    void aResponseThatDoesNotBeginInTimeIsATimeout() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        offer(silent(never));

        HttpRequest request = to("/").timeout(Duration.ofSeconds(2)).build();

        assertThatThrownBy(() -> client.send(request, BodyHandlers.ofString()))
                .isInstanceOf(HttpTimeoutException.class)
                .hasMessageContaining(" 2s");
        await().untilAsserted(() -> assertThat(attempts)
                .as("it counts against the instance")
                .extracting(CallAttemptEvent::outcome)
                .containsExactly(Outcome.TIMEOUT));
        never.countDown();
    }

    @Test
    void cancellingTheFutureEndsTheCall() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        offer(silent(never));
        CompletableFuture<HttpResponse<String>> call = patient.sendAsync(to("/").build(), BodyHandlers.ofString());
        await().until(() -> !running.get(0).requests().isEmpty());

        call.cancel(true);

        await().untilAsserted(
                        () -> assertThat(clients.builtInClient().dispatcher().runningCallsCount())
                                .isZero());
        assertThat(attempts).extracting(CallAttemptEvent::outcome).containsExactly(Outcome.CANCELLED);
        never.countDown();
    }

    @Test
    void closingASilentStreamEndsTheCall() throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        offer(HttpInstance.start("user-service", "u-1", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("a".getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
            hold(ended);
        }));

        InputStream body =
                patient.send(to("/").build(), BodyHandlers.ofInputStream()).body();
        assertThat(body.read()).isEqualTo('a');
        body.close();

        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(clients.builtInClient().dispatcher().runningCallsCount())
                                .isZero());
        ended.countDown();
    }

    @Test
    void aPublisherThatFailsFailsTheCall() {
        offer(echo());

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
    void aCancelledCallDoesNotWaitForItsPublisher() throws Exception {
        offer(echo());
        CompletableFuture<Void> asked = new CompletableFuture<>();
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        HttpRequest request = post(BodyPublishers.fromPublisher(pieces -> pieces.onSubscribe(new Flow.Subscription() {
            @Override
            public void request(long count) {
                asked.complete(null);
            }

            @Override
            public void cancel() {
                cancelled.complete(null);
            }
        })));
        CompletableFuture<HttpResponse<String>> call = patient.sendAsync(request, BodyHandlers.ofString());
        assertThat(asked).succeedsWithin(SOON);

        call.cancel(true);

        assertThat(cancelled).succeedsWithin(SOON);
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(clients.builtInClient().dispatcher().runningCallsCount())
                                .isZero());
    }

    @Test
    void interruptingTheSenderEndsTheCall() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        offer(silent(never));
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        Thread sender = new Thread(() -> thrown.complete(catchThrowable(() -> get(patient, "/"))));
        sender.start();
        await().until(() -> !running.get(0).requests().isEmpty());

        sender.interrupt();

        assertThat(thrown).succeedsWithin(SOON).isInstanceOf(InterruptedException.class);
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(attempts)
                        .extracting(CallAttemptEvent::outcome)
                        .containsExactly(Outcome.CANCELLED));
        never.countDown();
    }

    @Test
    @Tag("F32")
    void largeBodyOfUnknownLengthIsSentOnce() throws Exception {
        HttpInstance one = unavailable("u-1");
        HttpInstance other = unavailable("u-2");
        offer(one, other);
        HttpRequest streamed = to("/").PUT(BodyPublishers.ofInputStream(
                        () -> new ByteArrayInputStream(new byte[BodyRecorder.MAX_BYTES + 1])))
                .build();

        assertThat(client.send(streamed, BodyHandlers.ofString()).statusCode()).isEqualTo(503);
        assertThat(one.requests().size() + other.requests().size()).isOne();

        InputStream once = new ByteArrayInputStream(new byte[10]);
        client.send(to("/").PUT(BodyPublishers.ofInputStream(() -> once)).build(), BodyHandlers.ofString());
        assertThat(one.requests().size() + other.requests().size()).isEqualTo(3);
    }

    private static HttpInstance unavailable(String id) {
        return HttpInstance.start("user-service", id, exchange -> HttpInstance.answer(exchange, 503, id));
    }

    private HttpInstance start(String id) {
        return HttpInstance.start("user-service", id);
    }

    private static HttpInstance echo() {
        return HttpInstance.start("user-service", "u-1", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            HttpInstance.answer(exchange, 200, body);
        });
    }

    private static HttpInstance silent(CountDownLatch end) {
        return HttpInstance.start("user-service", "u-1", exchange -> hold(end));
    }

    private static void hold(CountDownLatch end) {
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void offer(HttpInstance... instances) {
        running.addAll(List.of(instances));
        balancer.update(Stream.of(instances).map(i -> i.instance().build()).toList());
    }

    private static HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(URI.create("http://user-service" + path));
    }

    private static HttpRequest post(HttpRequest.BodyPublisher body) {
        return to("/").POST(body).build();
    }

    private static HttpResponse<String> get(HttpClient client, String path) throws Exception {
        return client.send(to(path).build(), BodyHandlers.ofString());
    }
}
