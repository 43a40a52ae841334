package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.rollcall.DiscoveredService;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.HttpRetryException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.NestedExceptionUtils;

/** Checks the promises about timeouts, retries and errors against every client, with real sockets. */
@ExtendWith(BalancedApps.Resolver.class)
@Execution(ExecutionMode.CONCURRENT)
class CallContractTest {
    private static final String CLIENTS = "clients";
    private static final Duration TIMEOUT = Duration.ofMillis(400);
    private static final AtomicInteger SERVICE_COUNTER = new AtomicInteger();

    /** The loopback network's broadcast address, for which Linux reports "Network is unreachable". */
    private static final String UNROUTABLE_HOST = "127.255.255.255";

    private final BalancedApps apps;
    private final String service = "users-contract-" + SERVICE_COUNTER.incrementAndGet();
    private final Fleet users;
    private final CountDownLatch testFinished = new CountDownLatch(1);
    private final List<AutoCloseable> sockets = new CopyOnWriteArrayList<>();

    CallContractTest(BalancedApps apps) {
        this.apps = apps;
        this.users = Fleet.start(apps.registry(), service);
    }

    static List<ContractClient> clients() {
        return ContractClient.ALL;
    }

    @AfterEach
    void stop() throws Exception {
        testFinished.countDown();
        users.close();
        for (AutoCloseable socket : sockets) {
            socket.close();
        }
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void stopsAtTimeoutEvenWithoutRetries(ContractClient client) throws Exception {
        boolean stops = client.timeout() != ContractClient.Timeout.WAITS_FOR_RESPONSE;
        users.add("1.0.0", exchange -> respondAfter(stops ? AWAIT_TIMEOUT : TIMEOUT.multipliedBy(2), exchange));
        configure(client, 1, policy -> policy.timeout(TIMEOUT).retry(RetryPolicy.disabled()));

        if (stops) {
            assertFails(client, "Timeout", Reason.TIMEOUT, true);
            assertAlertCountsFailure(client, "none");
        } else {
            // On a busy machine, a call can time out before it is sent. Only such a call is repeated.
            Reply reply = await().pollInSameThread()
                    .ignoreExceptionsMatching(e -> users.requests() == 0)
                    .until(() -> post(client), ignored -> true);
            assertThat(reply.status()).isEqualTo(200);
        }
        assertThat(Thread.interrupted()).isFalse();
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void attemptTimeoutMovesGetToAnotherInstance(ContractClient client) throws Exception {
        boolean stops = client.timeout() != ContractClient.Timeout.WAITS_FOR_RESPONSE;
        AtomicInteger requests = new AtomicInteger(1);
        HttpHandler hangOnceHandler = exchange -> respondAfter(
                requests.incrementAndGet() > 1 ? Duration.ZERO : stops ? AWAIT_TIMEOUT : TIMEOUT.multipliedBy(2),
                exchange);
        Stream.generate(() -> hangOnceHandler).limit(5).forEach(handler -> users.add("1.0.0", handler));
        // On a busy machine, a client's first call can take longer than all five attempts together.
        configure(client, 5, policy -> policy);
        client.client().apply(apps).get(service);
        requests.set(0);
        configure(client, 5, policy -> policy.attemptTimeout(TIMEOUT).retry(retry -> retry.attempts(5)));

        assertThat(client.client().apply(apps).get(service).status()).isEqualTo(200);
        assertThat(requests.get() > 1).isEqualTo(stops);
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void bodyMayPauseLongerThanTimeout(ContractClient client) throws Exception {
        boolean mayPause = client.timeout() != ContractClient.Timeout.STOPS_PAUSED_BODY_TOO;
        users.add("1.0.0", exchange -> {
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write('o');
            exchange.getResponseBody().flush();
            pause(mayPause ? TIMEOUT.multipliedBy(2) : AWAIT_TIMEOUT);
            exchange.getResponseBody().write('k');
        });
        configure(client, 1, policy -> policy.timeout(TIMEOUT));
        TestedClient caller = client.client().apply(apps);

        if (mayPause) {
            // On a busy machine, the response headers may arrive too late.
            await().ignoreExceptions().until(() -> caller.get(service).body().equals("ok"));
        } else {
            assertThatThrownBy(() -> caller.get(service)).hasMessageContaining("timed out");
        }
    }

    /** The second instance is a gateway that passes on the header of another instance. */
    @ParameterizedTest
    @MethodSource(CLIENTS)
    void avoidsInstanceThatAnnouncesItsOwnShutdown(ContractClient client) throws Exception {
        HttpHandler handler = exchange -> {
            exchange.getResponseHeaders().set(RollcallHeaders.STOPPING, "7,1");
            HttpInstance.sendResponse(exchange, 200, "ok");
        };
        for (int i = 1; i <= 2; i++) {
            HttpInstance server = HttpInstance.start(service, "u-" + i, handler);
            sockets.add(server);
            apps.registry()
                    .register(RegistrationRequest.of(
                                    service,
                                    "127.0.0.1",
                                    server.instance().build().port())
                            .id("u-" + i)
                            .generation(i)
                            .build());
        }
        configure(client, 2, policy -> policy.strategy("round-robin"));
        DiscoveredService discoveredService = apps.rollcall(client.app()).service(service);

        assertThat(List.of(post(client), post(client)))
                .extracting(Reply::status)
                .containsOnly(200);

        if (!client.name().startsWith("`service.call")) { // These senders report no headers.
            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(discoveredService.eligibleInstances(RequestContext.empty()))
                            .extracting(ServiceInstance::id)
                            .containsExactly("u-2"));
        }
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void postMovesFromDeadInstanceToLiveOne(ContractClient client) throws Exception {
        Stream.generate(() -> "1.0.0").limit(3).forEach(users::add);
        users.kill(1);
        users.kill(2);
        configure(client, 3, policy -> policy.strategy("round-robin"));

        for (String body : List.of("order", "", "order")) {
            assertThat(client.client()
                            .apply(apps)
                            .send("POST", service, "/", Map.of("Content-Type", "text/plain"), body)
                            .status())
                    .isEqualTo(200);
        }
        assertThat(users.requests()).isEqualTo(3);
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    @EnabledOnOs(OS.LINUX)
    void postMovesFromInstanceWithoutRoute(ContractClient client) throws Exception {
        users.add("1.0.0");
        apps.registry()
                .register(RegistrationRequest.of(service, UNROUTABLE_HOST, 8080).build());
        configure(client, 2, policy -> policy.strategy("round-robin"));

        assertThat(List.of(post(client), post(client)))
                .extracting(Reply::status)
                .containsOnly(200);
        assertThat(users.requests()).isEqualTo(2);
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    @EnabledOnOs(OS.LINUX)
    void postIsStoredOnceWhenStoppingInstanceRedirectsToHostWithoutRoute(ContractClient client) throws Exception {
        AtomicInteger orders = new AtomicInteger();
        startOneShotInstance(orders, "http://" + UNROUTABLE_HOST + ":8080/receipt");
        startOneShotInstance(orders, "http://" + UNROUTABLE_HOST + ":8080/receipt");
        configure(client, 2, policy -> policy);

        Throwable thrown = catchThrowable(() -> post(client));

        assertThat(orders).as("after %s", thrown).hasValue(1);
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void postIsStoredOnceWhenTargetOfRedirectIsDead(ContractClient client) throws Exception {
        String deadUrl = deadUrl();
        HttpHandler redirectHandler = exchange -> {
            exchange.getResponseHeaders().set("Location", deadUrl);
            HttpInstance.sendResponse(exchange, 303, "stored");
        };
        Stream.generate(() -> redirectHandler).limit(3).forEach(handler -> users.add("1.0.0", handler));
        configure(client, 3, policy -> policy);

        Throwable thrown = catchThrowable(() -> post(client));

        assertThat(users.requests()).isOne();
        // Some clients do not follow the redirect of a POST, and HttpURLConnection throws its own exception instead.
        if (thrown != null && !(NestedExceptionUtils.getMostSpecificCause(thrown) instanceof HttpRetryException)) {
            assertThat(ServiceCallException.find(thrown).orElseThrow().mayHaveBeenProcessed())
                    .isTrue();
        }
        assertThat(apps.attempts(client.app(), service))
                .extracting(CallAttemptEvent::outcome)
                .doesNotContain(Outcome.CONNECTION_REFUSED, Outcome.UNREACHABLE);
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void postWithoutBodyIsStoredOnceWhenInstanceCrashes(ContractClient client) throws Exception {
        AtomicInteger orders = new AtomicInteger();
        startOneShotInstance(orders, null);
        startOneShotInstance(orders, null);
        configure(client, 2, policy -> policy);
        String body = client.name().equals("`httpClient()`") ? "" : null; // OkHttp requires a body.

        Throwable thrown =
                catchThrowable(() -> client.client().apply(apps).send("POST", service, "/order", Map.of(), body));

        assertThat(orders).as("after %s", thrown).hasValue(1);
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void postIsStoredOnceWhen429IsPassedOn(ContractClient client) throws Exception {
        HttpHandler relayHandler = exchange -> {
            exchange.getRequestBody().readAllBytes();
            HttpInstance.sendResponse(exchange, 429, "stored");
        };
        Stream.generate(() -> relayHandler).limit(3).forEach(handler -> users.add("1.0.0", handler));
        configure(client, 3, policy -> policy);

        assertThat(post(client).status()).isEqualTo(429);
        assertThat(users.requests()).isOne();
    }

    static List<ContractClient> clientsThatNeedNoProbe() {
        return clients().stream()
                .filter(client -> client.retries() != ContractClient.Retries.NEEDS_PROBE)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("clientsThatNeedNoProbe")
    void postIsStoredOnceWhenInstanceStopsAfterRedirecting(ContractClient client) throws Exception {
        AtomicInteger orders = new AtomicInteger();
        String deadUrl = deadUrl();
        startOneShotInstance(orders, deadUrl);
        startOneShotInstance(orders, deadUrl);
        configure(client, 2, policy -> policy);

        Throwable thrown = catchThrowable(() -> post(client));

        assertThat(orders).as("after %s", thrown).hasValue(1);
    }

    /** A gateway's visitor cannot know whether the service honors the key. */
    @ParameterizedTest
    @MethodSource(CLIENTS)
    void keyMakesPostRetryableUnlessItComesFromVisitorOfGateway(ContractClient client) throws Exception {
        HttpHandler handler = exchange -> HttpInstance.sendResponse(exchange, 504, "still running");
        users.add("1.0.0", handler);
        users.add("1.0.0", handler);
        configure(client, 2, policy -> policy);

        Map<String, String> headers = Map.of(RollcallHeaders.IDEMPOTENCY_KEY, "1", "Content-Type", "text/plain");

        client.client().apply(apps).send("POST", service, "/", headers, "");

        assertThat(users.requests()).isEqualTo(client.toString().startsWith("Gateway") ? 1 : 2);
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void writeIsRepeatedAfter504OnlyWithIdempotencyKey(ContractClient client) throws Exception {
        HttpHandler handler = exchange -> {
            exchange.getRequestBody().readAllBytes();
            HttpInstance.sendResponse(exchange, 504, "still running");
        };
        users.add("1.0.0", handler);
        users.add("1.0.0", handler);
        configure(client, 2, policy -> policy);
        TestedClient caller = client.client().apply(apps);

        caller.send("PUT", service, "/", Map.of("Content-Type", "text/plain"), "note");
        caller.send("DELETE", service, "/", Map.of(), null);
        assertThat(users.requests()).isEqualTo(2);

        caller.send("DELETE", service, "/", Map.of(RollcallHeaders.IDEMPOTENCY_KEY, "1"), null);
        assertThat(users.requests()).isEqualTo(4);
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void putWithSmallBodyIsRetried(ContractClient client) throws Exception {
        List<String> bodies = new CopyOnWriteArrayList<>();
        HttpHandler handler = exchange -> {
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            HttpInstance.sendResponse(exchange, 503, "unavailable");
        };
        users.add("1.0.0", handler);
        users.add("1.0.0", handler);
        configure(client, 2, policy -> policy);

        Reply reply =
                client.client().apply(apps).send("PUT", service, "/", Map.of("Content-Type", "text/plain"), "note");

        assertThat(reply.status()).isEqualTo(503);
        assertThat(bodies)
                .containsOnly("note")
                .hasSize(client.retries() == ContractClient.Retries.CANNOT_REPLAY_BODY ? 1 : 2);
        assertAlertCountsFailure(client, "503");
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void reportsMissingInstance(ContractClient client) throws Exception {
        assertFails(client, "No instance", Reason.NO_INSTANCE, false);
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void reportsRefusedConnection(ContractClient client) throws Exception {
        users.add("1.0.0").close();
        configure(client, 1, policy -> policy);

        assertFails(client, "Connection refused", Reason.CONNECT_FAILED, false);
        assertAlertCountsFailure(client, "none");
    }

    @ParameterizedTest
    @MethodSource(CLIENTS)
    void reportsLostConnection(ContractClient client) throws Exception {
        HttpHandler handler = exchange -> {
            exchange.getRequestBody().readAllBytes();
            HttpInstance.dropConnection(exchange);
        };
        users.add("1.0.0", handler);
        users.add("1.0.0", handler);
        configure(client, 2, policy -> policy);

        assertFails(client, "Connection lost", Reason.CONNECTION_LOST, true);
        assertAlertCountsFailure(client, "none");
        assertThat(users.requests()).isOne();
    }

    static Stream<Arguments> clientsAndOtherProtocols() {
        return clients().stream()
                .flatMap(client -> Stream.of("Unsupported command: GET\r\n\r\n", "unknown command\n")
                        .map(reply -> Arguments.of(client, reply)));
    }

    @ParameterizedTest
    @MethodSource("clientsAndOtherProtocols")
    void ejectsInstanceThatDoesNotSpeakHttp(ContractClient client, String reply) throws Exception {
        users.add("1.0.0");
        startNonHttpInstance(reply);
        configure(client, 2, policy -> policy.strategy("round-robin"));
        TestedClient caller = client.client().apply(apps);
        DiscoveredService discoveredService = apps.rollcall(client.app()).service(service);

        for (int calls = 0; !discoveredService.explain().toString().contains("ejected"); calls++) {
            assertThat(calls).isLessThan(40);
            catchThrowable(() -> caller.get(service)); // An invalid response is not retried.
        }

        assertThat(List.of(post(client), post(client)))
                .extracting(Reply::status)
                .containsOnly(200);
    }

    /** Checks the tags by which the alert RollcallCallsFailing selects failed calls. */
    private void assertAlertCountsFailure(ContractClient client, String status) {
        await().untilAsserted(() -> assertThat(apps.observations(client.app(), service))
                .isNotEmpty()
                .allSatisfy(context -> {
                    assertThat(BalancedApps.value(context, "status")).isEqualTo(status);
                    assertThat(context.getError() instanceof CancellationException)
                            .isFalse();
                }));
    }

    /** Sends a POST, and compares the result with the client's expected result for that failure. */
    private void assertFails(ContractClient client, String column, Reason reason, boolean processed) throws Exception {
        String expectedResult = client.errors().of(column);
        if (expectedResult.startsWith("status ")) {
            assertThat("status " + post(client).status()).isEqualTo(expectedResult);
            return;
        }
        Throwable thrown = catchThrowable(() -> post(client));
        assertThat(thrown).isNotNull();
        assertThat(thrown.getClass().getSimpleName()).isEqualTo(expectedResult);
        ServiceCallException failure = ServiceCallException.find(thrown).orElseThrow(() -> new AssertionError(thrown));
        assertThat(failure.service()).isEqualTo(service);
        if (reason == Reason.TIMEOUT && users.requests() == 0) {
            return; // On a busy machine, the call timed out before it was sent.
        }
        assertThat(failure.reason()).isEqualTo(reason);
        assertThat(failure.mayHaveBeenProcessed()).isEqualTo(processed);
        assertThat(failure.attempts()).hasSize(reason == Reason.NO_INSTANCE ? 0 : 1);
    }

    private Reply post(ContractClient client) throws Exception {
        return client.client().apply(apps).post(service, "order");
    }

    private void configure(ContractClient client, int instances, UnaryOperator<ServicePolicy.Builder> policy) {
        DiscoveredService discoveredService = apps.rollcall(client.app()).service(service);
        discoveredService.awaitInstances(instances, AWAIT_TIMEOUT);
        discoveredService.setPolicy(policy.apply(ServicePolicy.builder()).build());
    }

    private void respondAfter(Duration delay, HttpExchange exchange) throws IOException {
        pause(delay);
        HttpInstance.sendResponse(exchange, 200, "late");
    }

    private void pause(Duration delay) throws IOException {
        try {
            testFinished.await(delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new IOException("The test is over.", e);
        }
    }

    private String deadUrl() throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return "http://127.0.0.1:" + socket.getLocalPort() + "/receipt";
    }

    private void startNonHttpInstance(String reply) throws IOException {
        ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        sockets.add(server);
        apps.registry()
                .register(RegistrationRequest.of(service, "127.0.0.1", server.getLocalPort())
                        .build());
        new Thread(() -> serveReplies(server, reply)).start();
    }

    private void serveReplies(ServerSocket server, String reply) {
        try {
            while (true) {
                Socket socket = server.accept();
                sockets.add(socket);
                // A client's pool may open a connection that it does not use yet.
                new Thread(() -> writeReply(socket, reply)).start();
            }
        } catch (IOException e) {
            // The test is over.
        }
    }

    private static void writeReply(Socket socket, String reply) {
        try (socket) {
            if (socket.getInputStream().read(new byte[8192]) > 0) {
                socket.getOutputStream().write(reply.getBytes(UTF_8));
            }
        } catch (IOException e) {
            // The test is over, or the client has reset the connection.
        }
    }

    /**
     * Starts an instance that stores one order, stops listening, and then redirects to {@code target}. Without a
     * target, the instance closes the connection.
     */
    private void startOneShotInstance(AtomicInteger orders, @Nullable String target) throws IOException {
        ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        sockets.add(server);
        apps.registry()
                .register(RegistrationRequest.of(service, "127.0.0.1", server.getLocalPort())
                        .build());
        new Thread(() -> {
                    try (Socket socket = server.accept()) {
                        server.close();
                        StringBuilder request = new StringBuilder();
                        for (int next = 0; next >= 0 && request.indexOf("order") < 0; ) {
                            next = socket.getInputStream().read();
                            request.append((char) next);
                        }
                        orders.incrementAndGet();
                        if (target == null) {
                            socket.shutdownOutput();
                            socket.getInputStream().readAllBytes();
                            return;
                        }
                        socket.getOutputStream()
                                .write(("HTTP/1.1 303 See Other\r\nLocation: " + target
                                                + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
                                        .getBytes(UTF_8));
                        socket.getInputStream().readAllBytes();
                    } catch (IOException e) {
                        // The test is over, or the client has reset the connection.
                    }
                })
                .start();
    }
}
