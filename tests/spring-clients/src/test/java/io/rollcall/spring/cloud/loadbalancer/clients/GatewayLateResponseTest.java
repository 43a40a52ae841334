package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.CLIENT_RESPONSE_ATTR;

import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.TestApplication;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.gateway.filter.headers.HttpHeadersFilter;
import org.springframework.cloud.gateway.support.TimeoutException;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.ServerWebExchangeDecorator;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;

/** Lets a timeout of the WebFlux gateway expire just before or after an instance's response arrives. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GatewayLateResponseTest {
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final String ROUTE = "spring.cloud.gateway.server.webflux.routes[0]";

    private final HttpClient browser =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final MockRegistry registry = Fleet.registry();
    private final Fleet users = Fleet.start(registry, "users");
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger attempts = new AtomicInteger();
    private final ConfigurableApplicationContext gateway;
    private volatile GlobalFilter attemptFilter;
    private volatile Runnable onHeaderCopy;

    GatewayLateResponseTest() {
        for (int i = 0; i < 3; i++) {
            users.add("1.0.0", exchange -> {
                exchange.getResponseHeaders().add("Set-Cookie", "request=" + requests.incrementAndGet());
                HttpInstance.sendResponse(exchange, 201, "created");
            });
        }
        gateway = TestApplication.builder(
                        "gateway",
                        registry.uri(),
                        "test.gateway=webflux",
                        "rollcall.registration.enabled=false",
                        ROUTE + ".id=users",
                        ROUTE + ".uri=lb://users",
                        ROUTE + ".predicates[0]=Path=/users")
                .web(WebApplicationType.REACTIVE)
                .initializers(context -> context.getBeanFactory().registerSingleton("filters", new Filters()))
                .run();
    }

    @BeforeEach
    void reset() throws Exception {
        attemptFilter = (exchange, chain) -> chain.filter(exchange);
        onHeaderCopy = () -> {};
        setAttemptTimeout(null);
        get(); // The first call is slow.
        attempts.set(0);
    }

    @AfterAll
    void stop() {
        gateway.close();
        users.close();
        registry.close();
    }

    @Test
    void gatewayStoresResponseAttributeBeforeItWritesAnythingElse() throws Exception {
        List<String> writes = new CopyOnWriteArrayList<>();
        attemptFilter = (exchange, chain) -> chain.filter(observeAttributes(exchange, (name, value) -> {
            if (name.startsWith(
                    CLIENT_RESPONSE_ATTR)) { // The names of the response's other attributes have this prefix.
                writes.add(name + " " + describeResponse(exchange));
            }
        }));

        assertThat(get().statusCode()).isEqualTo(201);
        assertThat(writes).hasSizeGreaterThan(1).startsWith(CLIENT_RESPONSE_ATTR + " 200 OK []");
    }

    @Test
    void responseAfterTimeoutClosesItsConnectionAndWritesNothing() throws Exception {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        CompletableFuture<Boolean> retried = new CompletableFuture<>();
        List<Object> signals = new CopyOnWriteArrayList<>();
        attemptFilter = (exchange, chain) -> {
            if (attempts.get() > 1) {
                // Stop the retry's timer, and keep the gateway's response open.
                exchange.getAttributes().put(CLIENT_RESPONSE_ATTR, "the retry's response");
                retried.complete(true);
                return Mono.fromFuture(closed, true).then();
            }
            // Route the first attempt only after its timeout, like a thread that has not noticed the cancellation.
            ServerWebExchange observedExchange = observeAttributes(exchange, (name, value) -> {
                if (value instanceof Connection connection) {
                    connection
                            .channel()
                            .closeFuture()
                            .addListener(future -> closed.completeAsync(
                                    () -> true, connection.channel().eventLoop()));
                }
            });
            retried.thenRun(() -> chain.filter(observedExchange).materialize().subscribe(signals::add));
            return Mono.never();
        };
        setAttemptTimeout(TIMEOUT);

        HttpResponse<String> response = get();

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().allValues("Set-Cookie")).isEmpty();
        assertThat(signals).isEmpty();
    }

    @Test
    void attemptTimeoutDoesNotExpireWhileHeadersAreCopied() throws Exception {
        AtomicInteger copies = new AtomicInteger();
        onHeaderCopy = () -> {
            copies.incrementAndGet();
            int initialAttempts = attempts.get();
            await().during(TIMEOUT.multipliedBy(2)).until(() -> attempts.get() == initialAttempts);
        };
        setAttemptTimeout(TIMEOUT);

        // On a busy machine, all attempts of a call can time out before any response arrives.
        HttpResponse<String> response = await().until(this::get, ignored -> copies.get() > 0);

        assertThat(response.statusCode()).isEqualTo(201);
        assertThat(response.headers().allValues("Set-Cookie")).hasSize(1);
        assertThat(copies).hasValue(1);
    }

    @Test
    void gatewaysResponseTimeoutIsNotRetriedWhileHeadersAreCopied() throws Exception {
        CompletableFuture<Boolean> expired = new CompletableFuture<>();
        // These are the operator and the exception of response-timeout, with a trigger instead of a duration.
        Exception timeout =
                new ResponseStatusException(HttpStatus.GATEWAY_TIMEOUT, "late", new TimeoutException("late"));
        attemptFilter =
                (exchange, chain) -> chain.filter(exchange).timeout(Mono.fromFuture(expired), Mono.error(timeout));
        onHeaderCopy = () -> expired.complete(true);

        assertThat(get().statusCode()).isEqualTo(504);
        assertThat(attempts).hasValue(1);
    }

    @Test
    void filterThatFailsAfterResponseStillCausesRetry() throws Exception {
        attemptFilter = (exchange, chain) -> {
            Object count = exchange.getAttributes().merge("count", 1, (oldValue, increment) -> (int) oldValue + 1);
            return chain.filter(exchange)
                    .then(count.equals(1) ? Mono.error(new SocketTimeoutException()) : Mono.empty());
        };

        assertThat(get().headers().allValues("Set-Cookie")).hasSize(1);
        assertThat(attempts).hasValue(2);
    }

    private static String describeResponse(ServerWebExchange exchange) {
        return exchange.getResponse().getStatusCode() + " "
                + exchange.getResponse().getHeaders().getOrEmpty("Set-Cookie");
    }

    private static ServerWebExchange observeAttributes(
            ServerWebExchange exchange, BiConsumer<String, Object> beforePut) {
        Map<String, Object> attributes = new AbstractMap<>() {
            @Override
            public Object put(String name, Object value) {
                beforePut.accept(name, value);
                return exchange.getAttributes().put(name, value);
            }

            @Override
            public Set<Map.Entry<String, Object>> entrySet() {
                return exchange.getAttributes().entrySet();
            }
        };
        return new ServerWebExchangeDecorator(exchange) {
            @Override
            public Map<String, Object> getAttributes() {
                return attributes;
            }
        };
    }

    private void setAttemptTimeout(@Nullable Duration timeout) {
        gateway.getBean(Rollcall.class)
                .service("users")
                .setPolicy(ServicePolicy.builder().attemptTimeout(timeout).build());
    }

    private HttpResponse<String> get() throws Exception {
        URI url = URI.create("http://127.0.0.1:" + TestApplication.port(gateway) + "/users");
        return browser.send(HttpRequest.newBuilder(url).timeout(AWAIT_TIMEOUT).build(), BodyHandlers.ofString());
    }

    private final class Filters implements GlobalFilter, HttpHeadersFilter, Ordered {
        @Override
        public int getOrder() {
            return ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER + 1;
        }

        @Override
        public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
            attempts.incrementAndGet();
            return attemptFilter.filter(exchange, chain);
        }

        @Override
        public boolean supports(HttpHeadersFilter.Type type) {
            return type == HttpHeadersFilter.Type.RESPONSE;
        }

        @Override
        public HttpHeaders filter(HttpHeaders headers, ServerWebExchange exchange) {
            onHeaderCopy.run();
            return headers;
        }
    }
}
