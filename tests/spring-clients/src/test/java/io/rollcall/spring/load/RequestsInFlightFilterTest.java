package io.rollcall.spring.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.SmallApplication;
import io.rollcall.spring.TestApplication;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** An application with a web server, called over real sockets. */
class RequestsInFlightFilterTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @Test
    void reportsNumberOfOtherRequests() throws Exception {
        try (ConfigurableApplicationContext app = startApplication("rollcall.report-load=true")) {
            Barrier barrier = app.getBean(Barrier.class);
            CompletableFuture<HttpResponse<String>> pendingResponse = get(app, "/held");
            barrier.entered.await();

            assertThat(fetchLoad(app)).contains("1");

            barrier.open.countDown();
            assertThat(pendingResponse.join().headers().firstValue(RollcallHeaders.REQUESTS_IN_FLIGHT))
                    .contains("0");
            await().untilAsserted(() -> assertThat(fetchLoad(app)).contains("0"));
        }
    }

    @Test
    void countsAsyncRequestUntilItCompletes() throws Exception {
        try (ConfigurableApplicationContext app = startApplication("rollcall.report-load=true")) {
            Barrier barrier = app.getBean(Barrier.class);
            CompletableFuture<HttpResponse<String>> pendingResponse = get(app, "/held-asynchronously");
            barrier.entered.await();

            assertThat(fetchLoad(app)).contains("1");

            barrier.open.countDown();
            assertThat(pendingResponse.join().body()).isEqualTo("done");
            await().untilAsserted(() -> assertThat(fetchLoad(app)).contains("0"));
        }
    }

    @Test
    void nothingIsReportedUnlessConfigured() {
        try (ConfigurableApplicationContext app = startApplication("rollcall.enabled=true")) {
            assertThat(fetchLoad(app)).isEmpty();
        }
    }

    @Test
    void nothingIsReportedIfRollcallIsDisabled() {
        try (ConfigurableApplicationContext app =
                startApplication("rollcall.report-load=true", "rollcall.enabled=false")) {
            assertThat(fetchLoad(app)).isEmpty();
        }
    }

    private ConfigurableApplicationContext startApplication(String... properties) {
        return SmallApplication.builder("user-service", registry.uri(), properties)
                .sources(BlockingController.class)
                .run();
    }

    private static Optional<String> fetchLoad(ConfigurableApplicationContext app) {
        return get(app, "/hello").join().headers().firstValue(RollcallHeaders.REQUESTS_IN_FLIGHT);
    }

    private static CompletableFuture<HttpResponse<String>> get(ConfigurableApplicationContext app, String path) {
        URI url = URI.create("http://127.0.0.1:" + TestApplication.port(app) + path);
        return HttpClient.newHttpClient()
                .sendAsync(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static final class Barrier {
        private final CountDownLatch entered = new CountDownLatch(1);
        private final CountDownLatch open = new CountDownLatch(1);

        String pass() throws InterruptedException {
            entered.countDown();
            open.await();
            return "done";
        }
    }

    @Configuration
    @RestController
    static class BlockingController {
        private final Barrier barrier = new Barrier();

        @Bean
        Barrier barrier() {
            return barrier;
        }

        @GetMapping("/held")
        String held() throws InterruptedException {
            return barrier.pass();
        }

        @GetMapping("/held-asynchronously")
        Callable<String> heldAsynchronously() {
            return barrier::pass;
        }
    }
}
