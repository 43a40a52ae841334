package io.rollcall.spring.apps;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.mock.MockRegistry;
import io.rollcall.testing.ChildInstance;
import io.rollcall.testing.process.ChildProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application with a token interceptor, an error filter, timeouts, aspects and resilience4j's starter. */
@Tag("process")
@Execution(ExecutionMode.CONCURRENT)
class FailoverTest {
    private static final String SERVICE = "user-service";
    private static final List<String> CLIENTS =
            List.of("/rollcall-client", "/rest-client", "/rest-template", "/web-client");
    private static final Duration WARM_UP_TIMEOUT = Duration.ofMinutes(2);
    private static final int ROUNDS_AFTER_KILL = 25;

    /** The killed instance stays registered. */
    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).start();

    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final List<HttpServer> servers = new ArrayList<>();
    private final Set<String> calledInstances = ConcurrentHashMap.newKeySet();

    @AfterEach
    void stop() {
        callers.shutdownNow();
        servers.forEach(server -> server.stop(0));
        registry.close();
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"boot-3.5-failover", "boot-4.2-failover"})
    void losesNoGetWhileOneInstanceReturns503OneHangsAndOneIsKilled(String module) throws Exception {
        startInstance("healthy", FailoverTest::respondIfAuthorized);
        try (ChildProcess victim =
                        ChildProcess.start(ChildInstance.class, registry.uri().toString(), SERVICE, "killed");
                AppProcess app = AppProcess.start(module, module, registry)) {
            victim.awaitReady();
            app.awaitRegistered();
            warmUp(app);

            startInstance("unavailable", exchange -> respond(exchange, 503, "unavailable"));
            startInstance("hanging", exchange -> {});
            await().atMost(WARM_UP_TIMEOUT).pollInSameThread().until(() -> {
                callWithEachClient(app);
                return calledInstances.containsAll(List.of("unavailable", "hanging"));
            });
            victim.kill();
            for (int round = 0; round < ROUNDS_AFTER_KILL; round++) {
                callWithEachClient(app);
            }

            assertThat(app.get("/actuator/health")).contains("UP");
            assertThat(app.get("/actuator/info")).contains("rollcall");
            assertThat(app.get("/actuator/circuitbreakers")).contains("\"users\"", "\"user-service:");
            await().untilAsserted(() -> assertThat(app.output())
                    .contains(
                            "Advised RollcallHealthIndicator",
                            "Advised RollcallDiscoveryClient",
                            "Advised RollcallInfoContributor"));
        }
    }

    /** On a busy machine, the first calls of a new JVM can take longer than the attempt timeout. */
    private void warmUp(App app) {
        await().atMost(WARM_UP_TIMEOUT).pollInSameThread().ignoreExceptions().until(() -> {
            callWithEachClient(app);
            return calledInstances.containsAll(List.of("healthy", "killed"));
        });
    }

    /** Makes a call with each client, and fails unless every call gets status 200. */
    private void callWithEachClient(App app) throws Exception {
        List<Callable<String>> calls = CLIENTS.stream()
                .<Callable<String>>map(client -> () -> app.get(client))
                .toList();
        for (Future<String> instance : callers.invokeAll(calls)) {
            calledInstances.add(instance.get());
        }
    }

    private void startInstance(String name, HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        servers.add(server);
        server.createContext("/", exchange -> {
            calledInstances.add(name);
            handler.handle(exchange);
        });
        server.start();
        registry.add(SERVICE, "http://127.0.0.1:" + server.getAddress().getPort());
    }

    private static void respondIfAuthorized(HttpExchange exchange) throws IOException {
        boolean authorized = "Bearer valid".equals(exchange.getRequestHeaders().getFirst("Authorization"));
        respond(exchange, authorized ? 200 : 401, "healthy");
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }
}
