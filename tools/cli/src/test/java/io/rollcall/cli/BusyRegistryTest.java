package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the first lookup of every HTTP backend at a registry that responds with 429 and {@code Retry-After}. */
@Tag("extended")
class BusyRegistryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final AtomicInteger requests = new AtomicInteger();
    private volatile int status = 429;
    private HttpServer registry;

    @BeforeEach
    void start() throws IOException {
        registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exchange.getResponseHeaders().set("Retry-After", "1");
                exchange.sendResponseHeaders(status, -1);
                requests.incrementAndGet();
            }
        });
        registry.start();
    }

    @AfterEach
    void stop() {
        registry.stop(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "consul", "etcd", "eureka", "kubernetes", "nacos"})
    void callerWaitsForTheNextResponse(String scheme) {
        try (Rollcall rollcall = Rollcall.builder()
                .registry(scheme + "://127.0.0.1:" + registry.getAddress().getPort())
                .registryTimeout(TIMEOUT)
                .lookupTimeout(TIMEOUT)
                .build()) {
            CompletableFuture<ServiceInstance> choice = CompletableFuture.supplyAsync(
                    () -> rollcall.service("orders").choose(), task -> new Thread(task).start());
            await().atMost(TIMEOUT).until(() -> requests.get() >= 2);

            await().during(Duration.ofMillis(500)).until(() -> !choice.isDone());

            status = 401;
            assertThatThrownBy(choice::join).hasMessageContaining("401");
            assertThat(requests).hasValueLessThan(20);
        }
    }
}
