package io.rollcall.internal.runtime;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.Pause;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SdkThreadsTest {

    @Test
    @Tag("F24")
    void closingEndsWaits() {
        SdkThreads threads = new SdkThreads();
        AtomicBoolean finished = new AtomicBoolean();
        Thread waiter = new Thread(() -> {
            try {
                Pause.timedBy(threads.scheduler()).waitFor(Duration.ofHours(1));
                finished.set(true);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        waiter.setDaemon(true);
        waiter.start();
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> !((ScheduledThreadPoolExecutor) threads.scheduler())
                        .getQueue()
                        .isEmpty());

        threads.close();

        await().atMost(AWAIT_TIMEOUT).untilTrue(finished);
    }

    @Test
    void runsStageCompletedAfterClose() {
        SdkThreads threads = new SdkThreads();
        CompletableFuture<String> registration = new CompletableFuture<>();
        CompletableFuture<String> stage = registration.whenCompleteAsync((result, failure) -> {}, threads.callbacks());

        threads.close();
        registration.complete("closed");

        assertThat(stage).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("closed");
    }

    @Test
    void interruptsRequestsButFinishesWritesOnClose() {
        SdkThreads threads = new SdkThreads();
        CompletableFuture<Void> requestStart = new CompletableFuture<>();
        CompletableFuture<Void> interruption = new CompletableFuture<>();
        threads.newRequestExecutor("test", 1).execute(() -> {
            requestStart.complete(null);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interruption.complete(null);
            }
        });
        CompletableFuture<Boolean> writeInterruption = CompletableFuture.supplyAsync(
                () -> {
                    interruption.join();
                    return Thread.interrupted();
                },
                threads.disk());
        CompletableFuture<Void> queuedWrite = CompletableFuture.runAsync(() -> {}, threads.disk());
        requestStart.join();

        threads.close();

        assertThat(writeInterruption).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(false);
        assertThat(queuedWrite).succeedsWithin(AWAIT_TIMEOUT);
    }
}
