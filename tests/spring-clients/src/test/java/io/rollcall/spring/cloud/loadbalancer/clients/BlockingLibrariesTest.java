package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.http.ServiceCallException;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.FrozenInstance;
import io.rollcall.testing.HttpInstance;
import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.HttpProtocol;
import reactor.netty.http.server.HttpServer;

/** Tests what only one of the HTTP libraries below Spring's blocking clients does. It also runs on Spring Boot 3.5. */
@ExtendWith(BalancedApps.Resolver.class)
@Execution(ExecutionMode.CONCURRENT)
class BlockingLibrariesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final AtomicInteger SERVICE_COUNTER = new AtomicInteger();

    private final BalancedApps apps;
    private final String service = "users-library-" + SERVICE_COUNTER.incrementAndGet();

    private final List<Closeable> sockets = new CopyOnWriteArrayList<>();
    private final List<DisposableServer> servers = new ArrayList<>();

    private final HttpClient jdkClient =
            HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build();

    @AutoClose
    private final FrozenInstance frozenInstance = new FrozenInstance();

    @AutoClose
    private final Fleet users;

    BlockingLibrariesTest(BalancedApps apps) {
        this.apps = apps;
        this.users = Fleet.start(apps.registry(), service);
    }

    @AfterEach
    void stopServers() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
        jdkClient.shutdownNow();
        servers.forEach(DisposableServer::dispose);
    }

    /** Fails if Spring renames the private field that holds a request's factory. */
    @Test
    void timeoutClosesConnectionOfApache() {
        register(frozenInstance.port());
        configure(1, ServicePolicy.builder().timeout(TIMEOUT));

        assertTimesOut(restClient(new HttpComponentsClientHttpRequestFactory()));

        await().until(() -> frozenInstance.waitingConnections() == 0);
    }

    /** The frozen instance gets one call, which occupies the pool's only connection to it. */
    @ParameterizedTest
    @ValueSource(strings = {"order", ""})
    void attemptTimeoutMovesPostForWhichApacheHasNoConnection(String body) throws Exception {
        register(frozenInstance.port());
        configure(1, ServicePolicy.builder());
        TestedClient client = restClient(new HttpComponentsClientHttpRequestFactory(HttpClients.custom()
                .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                        .setMaxConnPerRoute(1)
                        .build())
                .build()));
        CompletableFuture<Void> slowCall = start(() -> client.get(service));
        await().until(() -> frozenInstance.waitingConnections() == 1);
        users.add("1.0.0");
        configure(2, ServicePolicy.builder().strategy("round-robin").attemptTimeout(TIMEOUT.multipliedBy(3)));

        assertThat(List.of(client.post(service, body), client.post(service, body)))
                .extracting(Reply::status)
                .containsOnly(200);

        assertThat(users.requests()).isEqualTo(2);
        frozenInstance.thaw();
        slowCall.join();
        assertThat(frozenInstance.arrivals()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"true, order", "true, ''", "false, order", "false, ''"})
    @EnabledOnOs(OS.LINUX)
    void postMovesFromHostThatIsDown(boolean usesApache, String body) throws Exception {
        register(openSilentPort().getLocalPort());
        users.add("1.0.0");
        RetryPolicy withoutBudget =
                RetryPolicy.builder().budget(0).minPerSecond(0).build();
        configure(
                2,
                ServicePolicy.builder()
                        .strategy("round-robin")
                        .retry(withoutBudget)
                        .timeout(AWAIT_TIMEOUT));
        TestedClient client = usesApache ? restClient(new HttpComponentsClientHttpRequestFactory()) : restTemplate();

        assertThat(List.of(client.post(service, body), client.post(service, body)))
                .extracting(Reply::status)
                .containsOnly(200);
        assertThat(users.requests()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @EnabledOnOs(OS.LINUX)
    void postMovesToTheInstanceThatHasAcceptedTheProbe(boolean usesApache) throws Exception {
        register(openSilentPort().getLocalPort());
        register(openSilentPort().getLocalPort());
        users.add("1.0.0");
        RetryPolicy oneRetry = RetryPolicy.builder().attempts(2).build();
        configure(
                3,
                ServicePolicy.builder().strategy("round-robin").retry(oneRetry).timeout(Duration.ofSeconds(20)));
        TestedClient client = usesApache ? restClient(new HttpComponentsClientHttpRequestFactory()) : restTemplate();

        assertThat(List.of(client.post(service, "order"), client.post(service, "order")))
                .extracting(Reply::status)
                .containsOnly(200);
        assertThat(users.requests()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @EnabledOnOs(OS.LINUX)
    void postWaitsForSilentHostIfNoOtherInstanceAcceptsConnections(boolean usesApache) throws Exception {
        register(openSilentPort().getLocalPort());
        register(openSilentPort().getLocalPort());
        configure(2, ServicePolicy.builder().timeout(Duration.ofSeconds(6)));

        assertTimesOut(usesApache ? restClient(new HttpComponentsClientHttpRequestFactory()) : restTemplate());

        assertThat(apps.attempts(ClientKind.FEIGN, service)).hasSizeLessThan(2);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void restTemplateWaitsForBusyTargetOfRedirect() throws Exception {
        ServerSocket target = openSilentPort();
        HttpInstance instance = users.add("1.0.0", exchange -> {
            exchange.getResponseHeaders().set("Location", "http://127.0.0.1:" + target.getLocalPort() + "/file");
            HttpInstance.sendResponse(exchange, 302, "");
        });
        configure(1, ServicePolicy.builder().retry(RetryPolicy.disabled()).timeout(AWAIT_TIMEOUT));
        start(() -> {
            await().until(() -> !instance.requests().isEmpty());
            Thread.sleep(2_500); // Longer than the connect timeout for an instance.
            while (true) {
                Socket socket = target.accept();
                socket.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));
                sockets.add(socket);
            }
        });

        assertThat(restTemplate().get(service).status()).isEqualTo(200);
    }

    private ServerSocket openSilentPort() throws IOException {
        SilentPort port = SilentPort.open();
        sockets.add(port);
        return port.server();
    }

    @Test
    void timeoutEndsPauseOfApacheBeforeItsOwnRetry() {
        users.add("1.0.0", exchange -> {
            exchange.getResponseHeaders().set("Retry-After", "170");
            HttpInstance.sendResponse(exchange, 503, "later");
        });
        configure(1, ServicePolicy.builder().timeout(TIMEOUT));

        assertTimesOut(restClient(new HttpComponentsClientHttpRequestFactory()));
    }

    @Test
    void postIsStoredOnceWhenInstanceStopsAfterRedirectingApacheToItself() {
        AtomicInteger orders = new AtomicInteger();
        for (int i = 0; i < 2; i++) {
            CompletableFuture<DisposableServer> server = new CompletableFuture<>();
            server.complete(HttpServer.create()
                    .host("127.0.0.1")
                    .handle((request, response) -> request.receive().then(Mono.defer(() -> {
                        orders.incrementAndGet();
                        return Mono.<Void>create(
                                        sink -> server.join().channel().close().addListener(_ -> sink.success()))
                                .then(Mono.defer(() -> response.status(303)
                                        .header("Location", "/receipt")
                                        .keepAlive(false)
                                        .send()));
                    })))
                    .bindNow());
            register(server.join().port());
            servers.add(server.join());
        }
        configure(2, ServicePolicy.builder());

        Throwable thrown = catchThrowable(
                () -> restClient(new HttpComponentsClientHttpRequestFactory()).post(service, "order"));

        assertThat(orders).as("after %s", thrown).hasValue(1);
    }

    @Test
    void timeoutStopsMvcGatewayOverApache() throws Exception {
        register(frozenInstance.port());
        try (ConfigurableApplicationContext gateway = WebMvcGateway.builder(
                        apps.registry().uri())
                .run(
                        "--spring.http.clients.imperative.factory=http-components",
                        "--spring.http.client.factory=http-components",
                        "--rollcall.defaults.timeout=3s")) {
            gateway.getBean(Rollcall.class).service(service).awaitInstances(1, AWAIT_TIMEOUT);
            TestedClient visitor = ClientsApplication.client(ClientKind.GATEWAY_MVC, gateway);

            assertThat(start(() -> assertThat(visitor.get(service).status()).isEqualTo(504)))
                    .succeedsWithin(AWAIT_TIMEOUT);

            await().until(() -> frozenInstance.waitingConnections() == 0);
        }
    }

    /** Fails if Spring renames the private field that holds a request's connection. */
    @Test
    void timeoutClosesConnectionsOfHundredsOfRestTemplateCalls() {
        register(frozenInstance.port());
        configure(1, ServicePolicy.builder().timeout(TIMEOUT.multipliedBy(3)));
        TestedClient client = restTemplate();

        List<CompletableFuture<Void>> calls = Stream.generate(() -> start(() -> assertTimesOut(client)))
                .limit(300)
                .toList();

        calls.forEach(CompletableFuture::join);
        await().until(() -> frozenInstance.waitingConnections() == 0);
    }

    @Test
    void restTemplateKeepsLimitOfForkJoinPool() {
        register(frozenInstance.port());
        configure(1, ServicePolicy.builder().timeout(AWAIT_TIMEOUT));
        TestedClient client = restTemplate();

        try (ExecutorService pool = new ForkJoinPool(2)) {
            for (int i = 0; i < 6; i++) {
                pool.execute(new FutureTask<>(() -> client.post(service, "order")));
            }

            await().during(Duration.ofMillis(300)).until(() -> frozenInstance.waitingConnections() == 2);
            await().until(() -> {
                frozenInstance.thaw();
                return frozenInstance.arrivals().size() == 6;
            });
            frozenInstance.thaw();
        }
    }

    @Test
    void postMovesFromJdkConnectionWithoutFreeStream() throws Exception {
        register(startFullServer().port());
        users.add("1.0.0");
        configure(2, ServicePolicy.builder().strategy("round-robin"));
        TestedClient client = restClient(new JdkClientHttpRequestFactory(jdkClient));

        assertThat(List.of(client.post(service, "order"), client.post(service, "order")))
                .extracting(Reply::status)
                .containsOnly(200);
        assertThat(users.requests()).isEqualTo(2);
    }

    @Test
    void postIsStoredOnceIfItsRedirectFindsNoFreeStream() {
        String receiptUrl = "http://127.0.0.1:" + startFullServer().port() + "/ping";
        for (int i = 0; i < 2; i++) {
            users.add("1.0.0", exchange -> {
                exchange.getResponseHeaders().set("Location", receiptUrl);
                HttpInstance.sendResponse(exchange, 303, "stored");
            });
        }
        configure(2, ServicePolicy.builder());

        Throwable thrown = catchThrowable(
                () -> restClient(new JdkClientHttpRequestFactory(jdkClient)).post(service, "order"));

        assertThat(thrown).hasRootCauseMessage("too many concurrent streams");
        assertThat(users.requests()).isOne();
    }

    /** Starts a server that allows one HTTP/2 stream, which a call of {@link #jdkClient} then occupies. */
    private DisposableServer startFullServer() {
        CompletableFuture<Void> occupied = new CompletableFuture<>();
        DisposableServer server = HttpServer.create()
                .host("127.0.0.1")
                .protocol(HttpProtocol.H2C, HttpProtocol.HTTP11)
                .http2Settings(settings -> settings.maxConcurrentStreams(1))
                .route(routes -> routes.get("/ping", (_, response) -> response.send())
                        .get("/hang", (_, _) -> Mono.<Void>never().doOnSubscribe(_ -> occupied.complete(null))))
                .bindNow();
        servers.add(server);
        Function<String, CompletableFuture<?>> get = path -> jdkClient.sendAsync(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                        .build(),
                BodyHandlers.discarding());
        get.apply("/ping").join(); // The connection changes to HTTP/2.
        // The client may release the previous stream only after it has returned the response.
        await().until(() -> {
            CompletableFuture.anyOf(get.apply("/hang"), occupied)
                    .exceptionally(_ -> null)
                    .join();
            return occupied.isDone();
        });
        return server;
    }

    private void assertTimesOut(TestedClient client) {
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        start(() -> thrown.complete(catchThrowable(() -> client.post(service, "order"))));

        assertThat(thrown).succeedsWithin(AWAIT_TIMEOUT).isNotNull();
        assertThat(ServiceCallException.find(thrown.join()).map(ServiceCallException::reason))
                .contains(ServiceCallException.Reason.TIMEOUT);
    }

    private static CompletableFuture<Void> start(Task task) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                task.run();
                result.complete(null);
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private interface Task {
        void run() throws Exception;
    }

    private TestedClient restClient(ClientHttpRequestFactory library) {
        return ClientsApplication.client(
                apps.restClient().clone().requestFactory(library).build());
    }

    private TestedClient restTemplate() {
        return ClientsApplication.restTemplate(apps.restTemplate(new SimpleClientHttpRequestFactory()));
    }

    private void register(int port) {
        apps.registry()
                .register(RegistrationRequest.of(service, "127.0.0.1", port).build());
    }

    private void configure(int instances, ServicePolicy.Builder policy) {
        DiscoveredService discoveredService = apps.rollcall(ClientKind.FEIGN).service(service);
        discoveredService.awaitInstances(instances, AWAIT_TIMEOUT);
        discoveredService.setPolicy(policy.build());
    }
}
