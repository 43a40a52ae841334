package io.rollcall.internal.okhttp.attempt;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpHandler;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.server.LoadShedder;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests calls to instances that shed load. */
class SheddingInstancesTest {
    private static final int BURST = 60;

    @AutoClose
    private final TestedService users = TestedService.onRealTime();

    /** Fault: An overloaded instance rejects a {@code POST}, and the caller cannot tell whether a retry is safe. */
    @Test
    void retriesShedRequestsOnInstanceWithCapacity() {
        CountDownLatch allArrived = new CountDownLatch(4);
        HttpInstance first = users.start(sheddingHandler(2, allArrived));
        HttpInstance second = users.start(sheddingHandler(2, allArrived));

        assertThat(postConcurrently(4)).containsOnly(200);

        assertThat(first.requests()).hasSize(4);
        assertThat(second.requests()).hasSize(2);
        assertThat(users.ejections).isEmpty();
    }

    @Test
    void burstFindsTheInstanceWithRoom() {
        CountDownLatch allArrived = new CountDownLatch(BURST);
        users.start(sheddingHandler(1, allArrived));
        users.start(sheddingHandler(BURST - 1, allArrived));

        assertThat(postConcurrently(BURST)).containsOnly(200);
    }

    /** Sends {@code count} concurrent requests, and returns their statuses. */
    private List<Integer> postConcurrently(int count) {
        List<CompletableFuture<Integer>> statuses =
                Stream.generate(this::post).limit(count).toList();
        return statuses.stream()
                .map(status -> status.completeOnTimeout(0, AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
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
                TestedService.NEW_THREAD);
    }

    /**
     * Returns a handler that accepts {@code maxConcurrency} concurrent requests and holds them until all requests have
     * arrived.
     */
    private static HttpHandler sheddingHandler(int maxConcurrency, CountDownLatch allArrived) {
        Semaphore permits = new Semaphore(maxConcurrency);
        return exchange -> {
            if (!permits.tryAcquire()) {
                LoadShedder.setRejectionHeaders(exchange.getRequestMethod(), exchange.getResponseHeaders()::set);
                HttpInstance.sendResponse(exchange, 503, "full");
                return;
            }
            try {
                allArrived.countDown();
                await(allArrived);
                HttpInstance.sendResponse(exchange, 200, "done");
            } finally {
                permits.release();
            }
        };
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            if (!latch.await(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("The other instance got no request.");
            }
        } catch (InterruptedException e) {
            throw new IOException("The test is over.", e);
        }
    }
}
