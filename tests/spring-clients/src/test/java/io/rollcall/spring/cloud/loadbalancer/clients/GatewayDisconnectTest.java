package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.TestApplication;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** A client of the WebFlux gateway can disconnect just as another thread starts an attempt. */
class GatewayDisconnectTest {
    private static final String ROUTE = "spring.cloud.gateway.server.webflux.routes[0]";

    private final List<String> storedBodies = new CopyOnWriteArrayList<>();
    private final MockRegistry registry = Fleet.registry();
    private final Fleet users = Fleet.start(registry, "users");

    @BeforeEach
    void startInstance() {
        users.add("1.0.0", exchange -> {
            storedBodies.add(new String(exchange.getRequestBody().readAllBytes(), US_ASCII));
            HttpInstance.sendResponse(exchange, 200, "stored");
        });
    }

    @AfterEach
    void stop() {
        users.close();
        registry.close();
    }

    @Test
    void discardedBodyIsNotForwardedAsEmptyBody() throws IOException {
        LateSender sender = new LateSender();
        try (ConfigurableApplicationContext gateway = startGateway(sender)) {
            try (Socket client = connect(gateway)) {
                post(client, "4\r\nbody\r\n");
                assertThat(sender.attemptStarted).succeedsWithin(AWAIT_TIMEOUT);
            }

            assertThat(sender.sendFinished).succeedsWithin(AWAIT_TIMEOUT);
            assertThat(storedBodies).isEmpty();
        }
    }

    @Test
    void emptyBodyOfConnectedClientIsForwarded() throws IOException {
        try (ConfigurableApplicationContext gateway = startGateway((exchange, chain) -> chain.filter(exchange));
                Socket client = connect(gateway)) {
            post(client, "");

            assertThat(new String(client.getInputStream().readNBytes(12), US_ASCII))
                    .isEqualTo("HTTP/1.1 200");
            assertThat(storedBodies).containsExactly("");
        }
    }

    private static Socket connect(ConfigurableApplicationContext gateway) throws IOException {
        Socket client = new Socket("127.0.0.1", TestApplication.port(gateway));
        client.setSoTimeout((int) AWAIT_TIMEOUT.toMillis());
        return client;
    }

    private static void post(Socket client, String chunks) throws IOException {
        String head = "POST /users HTTP/1.1\r\nHost: gateway\r\nTransfer-Encoding: chunked\r\n\r\n";
        client.getOutputStream().write((head + chunks + "0\r\n\r\n").getBytes(US_ASCII));
    }

    private ConfigurableApplicationContext startGateway(GlobalFilter filter) {
        return TestApplication.builder(
                        "gateway",
                        registry.uri(),
                        "test.gateway=webflux",
                        "rollcall.registration.enabled=false",
                        ROUTE + ".id=users",
                        ROUTE + ".uri=lb://users",
                        ROUTE + ".predicates[0]=Path=/users")
                .web(WebApplicationType.REACTIVE)
                .initializers(context -> context.getBeanFactory().registerSingleton("filter", filter))
                .run();
    }

    /** Sends the request only after the attempt was cancelled, like a thread that has not noticed this yet. */
    private static final class LateSender implements GlobalFilter, Ordered {
        final CompletableFuture<Boolean> attemptStarted = new CompletableFuture<>();
        final CompletableFuture<Boolean> sendFinished = new CompletableFuture<>();

        @Override
        public int getOrder() {
            return ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER + 1;
        }

        @Override
        public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
            return Mono.<Void>never()
                    .doOnSubscribe(subscription -> attemptStarted.complete(true))
                    .doOnCancel(() -> chain.filter(exchange)
                            .onErrorComplete()
                            .doOnTerminate(() -> sendFinished.complete(true))
                            .subscribe());
        }
    }
}
