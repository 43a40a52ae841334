package io.rollcall.spring.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.Deadline;
import io.rollcall.spring.TestApplication;
import io.rollcall.testing.HttpInstance;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ConfigBuilder;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Tests Feign calls that a circuit breaker runs on another thread during a servlet request. */
class FeignCircuitBreakerTest {
    private static HttpInstance cards;
    private static ConfigurableApplicationContext app;

    @BeforeAll
    static void start() {
        cards = HttpInstance.start(
                "cards",
                "c-1",
                exchange -> HttpInstance.sendResponse(
                        exchange,
                        200,
                        "canary=" + exchange.getRequestHeaders().getFirst("x-canary") + " deadline="
                                + exchange.getRequestHeaders().containsKey(Deadline.HEADER)));
        app = new SpringApplicationBuilder(Accounts.class)
                .properties(
                        "rollcall.registry=static:cards="
                                + cards.instance().build().authority(),
                        "rollcall.propagation.headers=x-canary",
                        "rollcall.server.deadlines=true",
                        "spring.cloud.openfeign.circuitbreaker.enabled=true",
                        "server.address=127.0.0.1",
                        "server.port=0")
                .run();
    }

    @AfterAll
    static void stop() {
        app.close();
        cards.close();
    }

    @Test
    void passesHeadersAndDeadlineOnlyForTheirOwnRequest() {
        assertThat(get("/account", "x-canary", "yes", Deadline.HEADER, "120000"))
                .isEqualTo("canary=yes deadline=true");
        assertThat(get("/account")).isEqualTo("canary=null deadline=false");
    }

    @Test
    void keepsDeadlineRemovedOnTheThreadOfTheRequest() {
        assertThat(get("/unlimited", "x-canary", "yes", Deadline.HEADER, "120000"))
                .isEqualTo("canary=yes deadline=false");
    }

    @Test
    void ignoresAttributesOfACompletedRequest() {
        ServletRequestAttributes attributes = new ServletRequestAttributes(new MockHttpServletRequest());
        attributes.requestCompleted();
        RequestContextHolder.setRequestAttributes(attributes);
        try {
            assertThat(app.getBean(Cards.class).get()).isEqualTo("canary=null deadline=false");
        } finally {
            RequestContextHolder.resetRequestAttributes();
        }
    }

    private static String get(String path, String... headers) {
        RestClient.RequestHeadersSpec<?> request =
                RestClient.create().get().uri("http://127.0.0.1:" + TestApplication.port(app) + path);
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return request.retrieve().body(String.class);
    }

    @FeignClient("cards")
    interface Cards {
        @GetMapping("/")
        String get();

        @GetMapping("/")
        String getOnSameThread();
    }

    @EnableAutoConfiguration
    @EnableFeignClients(clients = Cards.class)
    @RestController
    static class Accounts {
        private final ObjectProvider<Cards> cards;

        Accounts(ObjectProvider<Cards> cards) {
            this.cards = cards;
        }

        @Bean
        static CircuitBreakerFactory<?, ?> breakers() {
            return new Breakers();
        }

        @GetMapping("/account")
        String account() {
            return cards.getObject().get();
        }

        @GetMapping("/unlimited")
        String unlimited() {
            try (Deadline.Scope scope = Deadline.none().open()) {
                return cards.getObject().getOnSameThread();
            }
        }
    }

    /** Runs calls on another thread, as Spring Cloud's breakers do in order to enforce their time limit. */
    private static class Breakers extends CircuitBreakerFactory<Object, ConfigBuilder<Object>> {
        @Override
        public CircuitBreaker create(String id) {
            return new CircuitBreaker() {
                @Override
                public <T> T run(Supplier<T> call, Function<Throwable, T> fallback) {
                    return id.contains("OnSameThread")
                            ? call.get()
                            : CompletableFuture.supplyAsync(call).join();
                }
            };
        }

        @Override
        protected ConfigBuilder<Object> configBuilder(String id) {
            return Object::new;
        }

        @Override
        public void configureDefault(Function<String, Object> configuration) {}
    }
}
