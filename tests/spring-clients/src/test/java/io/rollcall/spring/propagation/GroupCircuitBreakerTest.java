package io.rollcall.spring.propagation;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.rollcall.call.Deadline;
import io.rollcall.spring.internal.propagation.PropagatedHeaders;
import io.rollcall.testing.HttpInstance;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.web.service.annotation.GetExchange;
import org.springframework.web.service.registry.HttpServiceGroup.ClientType;
import org.springframework.web.service.registry.ImportHttpServices;
import reactor.core.publisher.Mono;

/** Tests HTTP service groups, which Spring Cloud wraps in a circuit breaker if one is on the class path. */
class GroupCircuitBreakerTest {
    private final List<String> requests = new CopyOnWriteArrayList<>();

    @Test
    void passesHeadersAndDeadlineOnlyForTheirOwnCall() {
        try (HttpInstance stock = startStock();
                ConfigurableApplicationContext app =
                        startCaller(stock.instance().build().authority())) {
            try (Deadline.Scope deadline = Deadline.fromHeader("120000").open();
                    PropagatedHeaders.Scope headers = new PropagatedHeaders(Map.of("x-canary", "yes")).open()) {
                assertThat(callAllMethods(app)).containsOnly("canary=yes deadline=true");
            }
            assertThat(callAllMethods(app)).containsOnly("canary=null deadline=false");
            assertThat(app.getBean(CircuitBreakerRegistry.class).getAllCircuitBreakers())
                    .extracting(breaker -> breaker.getName())
                    .contains("rest", "web-reactive");
        }
    }

    private List<String> callAllMethods(ConfigurableApplicationContext app) {
        requests.clear();
        for (Stock client : List.of(app.getBean(RestStock.class), app.getBean(WebStock.class))) {
            client.getNothing();
            client.getHeaders();
            client.getBody();
            client.getBodilessEntity();
            client.getEntity();
        }
        app.getBean(WebStock.class).getMono().block(AWAIT_TIMEOUT);
        return requests;
    }

    private HttpInstance startStock() {
        return HttpInstance.start("stock", "s-1", exchange -> {
            requests.add("canary=" + exchange.getRequestHeaders().getFirst("x-canary") + " deadline="
                    + exchange.getRequestHeaders().containsKey(Deadline.HEADER));
            HttpInstance.sendResponse(exchange, 200, "ok");
        });
    }

    private static ConfigurableApplicationContext startCaller(String address) {
        return new SpringApplicationBuilder(Orders.class)
                .properties(
                        "rollcall.registry=static:rest=" + address + ";web=" + address,
                        "rollcall.propagation.headers=x-canary",
                        "test.circuit-breakers=true",
                        "resilience4j.timelimiter.configs.default.timeout-duration=1m",
                        "server.address=127.0.0.1",
                        "server.port=0")
                .run();
    }

    interface Stock {
        @GetExchange("/")
        void getNothing();

        @GetExchange("/")
        HttpHeaders getHeaders();

        @GetExchange("/")
        String getBody();

        @GetExchange("/")
        ResponseEntity<Void> getBodilessEntity();

        @GetExchange("/")
        ResponseEntity<String> getEntity();
    }

    interface RestStock extends Stock {}

    interface WebStock extends Stock {
        @GetExchange("/")
        Mono<String> getMono();
    }

    @EnableAutoConfiguration
    @ImportHttpServices(group = "rest", types = RestStock.class)
    @ImportHttpServices(group = "web", types = WebStock.class, clientType = ClientType.WEB_CLIENT)
    static class Orders {}
}
