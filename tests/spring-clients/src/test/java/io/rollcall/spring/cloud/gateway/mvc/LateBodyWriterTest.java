package io.rollcall.spring.cloud.gateway.mvc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.TestApplication;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.mock.web.DelegatingServletInputStream;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.util.ContentCachingRequestWrapper;

/** The JDK's client writes a request body on another thread, which can start after its attempt has timed out. */
class LateBodyWriterTest {
    private static final String ROUTE = "spring.cloud.gateway.server.webmvc.routes[0]";

    @ParameterizedTest
    @ValueSource(classes = {LateFirstWriter.class, LateWriterOfSharedStream.class})
    void retryNeverSendsTheRestOfABodyThatAnEarlierAttemptHasRead(Class<?> source) throws Exception {
        List<String> storedBodies = new CopyOnWriteArrayList<>();
        try (MockRegistry registry = Fleet.registry();
                Fleet users = Fleet.start(registry, "users");
                ConfigurableApplicationContext gateway = startGateway(registry, source, "attempt-timeout=1s")) {
            for (int i = 0; i < 2; i++) {
                users.add("1.0.0", exchange -> {
                    storedBodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    HttpInstance.sendResponse(exchange, 200, "stored");
                });
            }
            gateway.getBean(Rollcall.class).service("users").awaitInstances(2, Duration.ofMinutes(1));

            int status = put(gateway);

            assertThat(gateway.getBean(LateFirstWriter.class).writers).isNotEmpty();
            assertThat(storedBodies).isSubsetOf("the body");
            assertThat(status == 200).isEqualTo(!storedBodies.isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Audit.class, SharedStream.class})
    void retriesRefusedConnectionIfFilterReadsOrWrapsTheBody(Class<?> source) throws Exception {
        try (MockRegistry registry = Fleet.registry();
                Fleet users = Fleet.start(registry, "users");
                ConfigurableApplicationContext gateway = startGateway(registry, source, "strategy=round-robin")) {
            users.add("1.0.0");
            users.add(
                    "1.0.0",
                    exchange -> HttpInstance.sendResponse(
                            exchange, 200, new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            gateway.getBean(Rollcall.class).service("users").awaitInstances(2, Duration.ofMinutes(1));
            users.kill(1);

            for (int i = 0; i < 4; i++) {
                assertThat(put(gateway)).isEqualTo(200);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT0.1S", "PT1H"})
    void requestWaitsForRunningReadButNotForever(Duration readTime) throws Exception {
        try (MockRegistry registry = Fleet.registry();
                Fleet users = Fleet.start(registry, "users");
                ConfigurableApplicationContext gateway = startGateway(registry, SlowRead.class, "retry.attempts=1")) {
            SlowRead read = gateway.getBean(SlowRead.class);
            read.callEndNanos.thenRun(() -> read.end.completeOnTimeout(-1, readTime.toMillis(), TimeUnit.MILLISECONDS));
            users.add("1.0.0", exchange -> {
                read.start.join();
                HttpInstance.dropConnection(exchange);
            });
            gateway.getBean(Rollcall.class).service("users").awaitInstances(1, Duration.ofMinutes(1));

            assertThat(put(gateway)).isEqualTo(502);

            assertThat(read.wasAwaited).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(true);
        }
    }

    private static int put(ConfigurableApplicationContext gateway) throws Exception {
        HttpRequest put = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + TestApplication.port(gateway) + "/users"))
                .PUT(BodyPublishers.ofString("the body"))
                .build();
        return HttpClient.newHttpClient().send(put, BodyHandlers.discarding()).statusCode();
    }

    private static ConfigurableApplicationContext startGateway(MockRegistry registry, Class<?> source, String policy) {
        return TestApplication.builder(
                        "gateway",
                        registry.uri(),
                        "test.gateway=webmvc",
                        "rollcall.registration.enabled=false",
                        "rollcall.services.users." + policy,
                        "spring.http.clients.imperative.factory=jdk",
                        ROUTE + ".id=users",
                        ROUTE + ".uri=lb://users",
                        ROUTE + ".predicates[0]=Path=/users")
                .sources(source)
                .run();
    }

    /** Reads the rest of the request body after the call, before the response is written. */
    @Configuration(proxyBeanMethods = false)
    static class Audit {
        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        RouterFunction<ServerResponse> audited() {
            return GatewayRouterFunctions.route("audited")
                    .PUT("/users", HandlerFunctions.http())
                    .filter(LoadBalancerFilterFunctions.lb("users"))
                    .filter((request, next) -> {
                        ServerResponse response = next.handle(request);
                        request.servletRequest().getInputStream().readAllBytes();
                        return response;
                    })
                    .build();
        }
    }

    /** Replaces the container's stream with a stream whose read outlasts the call. */
    @Configuration(proxyBeanMethods = false)
    static class SlowRead extends InputStream {
        private final CompletableFuture<Void> start = new CompletableFuture<>();
        private final CompletableFuture<Integer> end = new CompletableFuture<>();
        private final CompletableFuture<Long> callEndNanos = new CompletableFuture<>();
        private final CompletableFuture<Boolean> wasAwaited = new CompletableFuture<>();

        @Override
        public int read() {
            start.complete(null);
            return end.join();
        }

        @Bean
        FilterRegistrationBean<Filter> outerFilter() {
            FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response, chain) -> {
                try {
                    chain.doFilter(replaceBody((HttpServletRequest) request), response);
                    Duration waitTime = Duration.ofNanos(System.nanoTime() - callEndNanos.join());
                    wasAwaited.complete(end.isDone() || waitTime.toSeconds() >= 1);
                } finally {
                    end.complete(-1);
                }
            });
            registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
            return registration;
        }

        @Bean
        Filter innerFilter() {
            return (request, response, chain) -> {
                chain.doFilter(request, response);
                callEndNanos.complete(System.nanoTime());
            };
        }

        private HttpServletRequest replaceBody(HttpServletRequest request) {
            return new HttpServletRequestWrapper(request) {
                @Override
                public ServletInputStream getInputStream() {
                    return new DelegatingServletInputStream(SlowRead.this);
                }
            };
        }
    }

    /** Gives all attempts the same stream, as a logging filter after Rollcall's filter does. */
    static class SharedStream implements Filter {
        @Override
        public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            chain.doFilter(new ContentCachingRequestWrapper((HttpServletRequest) request, 100), response);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import({LateFirstWriter.class, SharedStream.class})
    static class LateWriterOfSharedStream {}

    /** Runs the body writer of the first attempt just before that of the second attempt. */
    @Configuration(proxyBeanMethods = false)
    static class LateFirstWriter {
        private final List<Runnable> writers = new CopyOnWriteArrayList<>();

        @Bean
        ClientHttpRequestFactory requestFactory() {
            HttpClient client =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            return new JdkClientHttpRequestFactory(client, this::execute);
        }

        private synchronized void execute(Runnable writer) {
            writers.add(writer);
            if (writers.size() == 2) {
                List<Runnable> pendingWriters = List.copyOf(writers);
                CompletableFuture.runAsync(() -> pendingWriters.forEach(Runnable::run));
            }
        }
    }
}
