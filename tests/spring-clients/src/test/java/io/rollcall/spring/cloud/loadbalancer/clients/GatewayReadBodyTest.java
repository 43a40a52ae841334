package io.rollcall.spring.cloud.loadbalancer.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.TestApplication;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.ResolvableType;
import org.springframework.core.codec.StringDecoder;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A filter of the WebFlux gateway reads the request body in each attempt, and one of two instances is dead. */
class GatewayReadBodyTest {
    private final List<String> storedBodies = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retryForwardsWholeBodyOrFails(boolean cached) throws Exception {
        Class<?>[] filters = cached ? new Class<?>[] {Cache.class, Audit.class} : new Class<?>[] {Audit.class};
        try (MockRegistry registry = Fleet.registry();
                Fleet users = Fleet.start(registry, "users", "1.0.0");
                ConfigurableApplicationContext gateway = WebFluxGateway.start(registry.uri(), filters)) {
            users.add("1.0.0", this::store);
            users.kill(1);
            gateway.getBean(Rollcall.class)
                    .service("users")
                    .setPolicy(ServicePolicy.builder().strategy("round-robin").build());

            List<Integer> statuses = List.of(post(gateway), post(gateway), post(gateway), post(gateway));

            assertThat(storedBodies).containsOnly("body");
            assertThat(statuses).containsOnly(200, cached ? 200 : 502);
        }
    }

    private void store(HttpExchange exchange) throws IOException {
        storedBodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        HttpInstance.sendResponse(exchange, 200, "stored");
    }

    private static int post(ConfigurableApplicationContext gateway) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + TestApplication.port(gateway) + "/users/42"))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(BodyPublishers.fromPublisher(BodyPublishers.ofString("body")))
                .build();
        return HttpClient.newHttpClient()
                .send(request, BodyHandlers.discarding())
                .statusCode();
    }

    /** Reads the body and passes a copy on. Without an order, a filter runs after load balancing. */
    static class Audit implements GlobalFilter {
        @Override
        public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
            return StringDecoder.allMimeTypes()
                    .decodeToMono(exchange.getRequest().getBody(), ResolvableType.NONE, null, null)
                    .defaultIfEmpty("")
                    .map(body -> new ServerHttpRequestDecorator(exchange.getRequest()) {
                        @Override
                        public Flux<DataBuffer> getBody() {
                            return Flux.just(body.getBytes(UTF_8))
                                    .map(exchange.getResponse().bufferFactory()::wrap);
                        }
                    })
                    .flatMap(request ->
                            chain.filter(exchange.mutate().request(request).build()));
        }
    }

    /** Copies the body before load balancing, so that every attempt can read it. */
    static class Cache extends Audit implements Ordered {
        @Override
        public int getOrder() {
            return 0;
        }
    }
}
