package io.rollcall.internal.okhttp.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpHandler;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.server.LoadShedder;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests calls to instances that shed load. */
class SheddingInstancesTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int BURST = 60;

    private final TestedService users = TestedService.onRealTime();

    @AfterEach
    void end() {
        users.close();
    }

    @Test
    @Tag("F85")
    void whatAFullInstanceRefusesIsServedByOneWithRoom() {
        CountDownLatch allAtOnce = new CountDownLatch(4);
        HttpInstance first = users.start(shedding(2, allAtOnce));
        HttpInstance second = users.start(shedding(2, allAtOnce));

        assertThat(posts(4)).containsOnly(200);

        assertThat(first.requests()).hasSize(4);
        assertThat(second.requests()).hasSize(2);
        assertThat(users.ejections).isEmpty();
    }

    @Test
    void burstFindsTheInstanceWithRoom() {
        CountDownLatch allAtOnce = new CountDownLatch(BURST);
        users.start(shedding(1, allAtOnce));
        users.start(shedding(BURST - 1, allAtOnce));

        assertThat(posts(BURST)).containsOnly(200);
    }

    /** Sends {@code count} concurrent requests, and returns their statuses. */
    private List<Integer> posts(int count) {
        List<CompletableFuture<Integer>> statuses =
                Stream.generate(this::post).limit(count).toList();
        return statuses.stream()
                .map(status -> status.completeOnTimeout(0, SOON.toSeconds(), TimeUnit.SECONDS)
                        .join())
                .toList();
    }

    private CompletableFuture<Integer> post() {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (Response response = users.call(TestedService.post("order"))) {
                        return response.code();
                    } catch (IOException e) {
                        throw new IllegalStateException(e);
                    }
                },
                TestedService.OWN_THREAD);
    }

    /**
     * Returns a handler that accepts {@code places} concurrent requests and holds them until all requests have arrived.
     */
    private static HttpHandler shedding(int places, CountDownLatch allAtOnce) {
        Semaphore free = new Semaphore(places);
        return exchange -> {
            if (!free.tryAcquire()) {
                LoadShedder.setRejectionHeaders(exchange.getResponseHeaders()::set);
                HttpInstance.answer(exchange, 503, "full");
                return;
            }
            try {
                allAtOnce.countDown();
                await(allAtOnce);
                HttpInstance.answer(exchange, 200, "done");
            } finally {
                free.release();
            }
        };
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            if (!latch.await(SOON.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("The other instance got no request.");
            }
        } catch (InterruptedException e) {
            throw new IOException("The test is over.", e);
        }
    }
}
