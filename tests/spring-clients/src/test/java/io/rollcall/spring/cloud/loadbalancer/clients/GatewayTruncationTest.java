package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.TestApplication;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebExceptionHandler;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import reactor.core.publisher.Mono;

/** A connection is reset while a gateway forwards a chunked response. */
class GatewayTruncationTest {
    private static final String PARTIAL_RESPONSE =
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n8000\r\n" + "x".repeat(0x8000) + "\r\n";

    private final HttpClient browser =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AutoClose
    private final ServerSocket instance;

    GatewayTruncationTest() throws IOException {
        instance = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        instance.setSoTimeout((int) AWAIT_TIMEOUT.toMillis());
    }

    @ParameterizedTest
    @CsvSource({
        "webflux, false,",
        "webflux, true,",
        "webflux, false, Retry=2",
        "webflux, false, CircuitBreaker=orders",
        "webmvc, false,",
        "webmvc, true,"
    })
    void brokenResponseIsAbortedAndCountsAgainstInstance(String kind, boolean catchesAll, @Nullable String filter)
            throws Exception {
        try (ConfigurableApplicationContext gateway = startGateway(kind, catchesAll, filter)) {
            Future<HttpResponse<InputStream>> response = get(gateway);
            InputStream body;
            try (Socket upstream = startResponse()) {
                body = response.get(1, TimeUnit.MINUTES).body();
                assertThat(gateway.getBean(Rollcall.class)
                                .service("orders")
                                .explain()
                                .toString())
                        .contains("1 in flight");
                upstream.setSoLinger(true, 0);
            }

            assertThatIOException().isThrownBy(body::readAllBytes);
            assertThat(gateway.getBean(Recorder.class).outcome)
                    .succeedsWithin(AWAIT_TIMEOUT)
                    .isEqualTo(Outcome.CONNECTION_ERROR);
        }
    }

    @Test
    void clientThatLeavesDoesNotCountAgainstInstance() throws Exception {
        try (ConfigurableApplicationContext gateway = startGateway("webflux", false, null)) {
            Future<HttpResponse<InputStream>> response = get(gateway);
            try (Socket upstream = startResponse()) {
                response.get(1, TimeUnit.MINUTES).body().close();

                assertThat(gateway.getBean(Recorder.class).outcome)
                        .succeedsWithin(AWAIT_TIMEOUT)
                        .isEqualTo(Outcome.SUCCESS);
            }
        }
    }

    private Future<HttpResponse<InputStream>> get(ConfigurableApplicationContext gateway) {
        URI url = URI.create("http://127.0.0.1:" + TestApplication.port(gateway) + "/export");
        return browser.sendAsync(HttpRequest.newBuilder(url).build(), BodyHandlers.ofInputStream());
    }

    private Socket startResponse() throws IOException {
        Socket upstream = instance.accept();
        // The shared BalancedApps keep probing the dead instances of earlier tests, and this port may have belonged to
        // such an instance. A probe connects, and closes without a request.
        while (upstream.getInputStream().read() < 0) {
            upstream.close();
            upstream = instance.accept();
        }
        upstream.getOutputStream().write(PARTIAL_RESPONSE.getBytes(US_ASCII));
        return upstream;
    }

    private ConfigurableApplicationContext startGateway(String kind, boolean catchesAll, @Nullable String filter) {
        String route = "spring.cloud.gateway.server." + kind + ".routes[0]";
        SpringApplicationBuilder gateway = TestApplication.builder(
                        "gateway",
                        URI.create("static:orders=127.0.0.1:" + instance.getLocalPort()),
                        "test.gateway=" + kind,
                        "rollcall.registration.enabled=false",
                        "spring.http.clients.imperative.factory=reactor",
                        route + ".id=orders",
                        route + ".uri=lb://orders",
                        route + ".predicates[0]=Path=/export")
                .sources(Recorder.class);
        if (filter != null) {
            gateway.properties(
                    route + ".filters[0]=" + filter, "test.circuit-breakers=true", WebFluxGateway.NO_TIME_LIMITER);
        }
        if (catchesAll) {
            gateway.sources(CatchAll.class);
        }
        return gateway.web(kind.equals("webflux") ? WebApplicationType.REACTIVE : WebApplicationType.SERVLET)
                .run();
    }

    static class Recorder implements RollcallBuilderCustomizer {
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

        @Override
        public void customize(RollcallBuilder rollcall) {
            rollcall.listener(new InstrumentationListener() {
                @Override
                public void onFinished(ServiceInstance instance, Outcome result) {
                    outcome.complete(result);
                }
            });
        }
    }

    /** Handles every exception of either gateway, without checking whether the response is committed. */
    @Order(Ordered.HIGHEST_PRECEDENCE)
    static class CatchAll implements WebExceptionHandler, HandlerExceptionResolver {
        @Override
        public Mono<Void> handle(ServerWebExchange exchange, Throwable e) {
            return Mono.empty();
        }

        @Override
        public ModelAndView resolveException(
                HttpServletRequest request, HttpServletResponse response, Object handler, Exception e) {
            return new ModelAndView();
        }
    }
}
