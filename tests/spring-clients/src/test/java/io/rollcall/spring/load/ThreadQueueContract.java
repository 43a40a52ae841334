package io.rollcall.spring.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.server.LoadShedder;
import io.rollcall.server.Priority;
import io.rollcall.spring.TestApplication;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A real server has too few threads to reach a concurrency limit, so only its queue can show the overload. */
@Tag("extended")
abstract class ThreadQueueContract {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @AutoClose
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Returns an application with about five threads for requests. */
    abstract SpringApplicationBuilder createApplication(URI registry);

    @Test
    void rejectsRequestsIfQueueKeepsGrowing() {
        try (ConfigurableApplicationContext app = createApplication(registry.uri())
                .properties("rollcall.server.shed-load=true")
                .sources(SlowController.class)
                .run()) {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + TestApplication.port(app) + "/slow"))
                    .build();
            client.sendAsync(request, BodyHandlers.discarding()).join();
            List<CompletableFuture<Integer>> statuses = new CopyOnWriteArrayList<>();

            try {
                await().pollInterval(Duration.ofMillis(10)).until(() -> {
                    statuses.add(
                            client.sendAsync(request, BodyHandlers.discarding()).thenApply(HttpResponse::statusCode));
                    return app.getBean(LoadShedder.class).rejected(Priority.NORMAL) > 0;
                });
            } finally {
                app.getBean(SlowController.class).recovery.countDown();
            }

            assertThat(statuses).map(CompletableFuture::join).containsOnly(200, 503);
        }
    }

    @Test
    void rejectsNothingBesideQueueOfExemptRequests() {
        try (ConfigurableApplicationContext app = createApplication(registry.uri())
                .properties("rollcall.server.shed-load=true", "rollcall.server.load-shedding-exempt-paths=/slow/job")
                .sources(SlowController.class)
                .run()) {
            String url = "http://127.0.0.1:" + TestApplication.port(app) + "/slow";
            Stream.generate(() -> send(url)).limit(70).toList().forEach(CompletableFuture::join);
            List<CompletableFuture<Integer>> statuses = new CopyOnWriteArrayList<>();

            await().pollInterval(Duration.ofMillis(20)).until(() -> {
                statuses.add(send(statuses.size() % 20 == 19 ? url : url + "/job"));
                return statuses.size() == 300;
            });
            app.getBean(SlowController.class).recovery.countDown();

            assertThat(statuses).map(CompletableFuture::join).containsOnly(200);
        }
    }

    private CompletableFuture<Integer> send(String url) {
        return client.sendAsync(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode);
    }

    @RestController
    static class SlowController {
        private final CountDownLatch recovery = new CountDownLatch(1);

        @GetMapping({"/slow", "/slow/job"})
        String slow() throws InterruptedException {
            return recovery.await(250, TimeUnit.MILLISECONDS) ? "fast" : "slow";
        }
    }
}
