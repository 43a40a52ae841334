package io.rollcall.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.Pause;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SdkThreadsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    @Tag("F24")
    void closingEndsWaits() {
        SdkThreads threads = new SdkThreads();
        AtomicBoolean over = new AtomicBoolean();
        Thread waiting = new Thread(() -> {
            try {
                Pause.by(threads.scheduler()).waitFor(Duration.ofHours(1));
                over.set(true);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        waiting.setDaemon(true);
        waiting.start();
        await().atMost(TIMEOUT)
                .until(() -> !((ScheduledThreadPoolExecutor) threads.scheduler())
                        .getQueue()
                        .isEmpty());

        threads.close();

        await().atMost(TIMEOUT).untilTrue(over);
    }

    @Test
    void runsStageCompletedAfterClose() {
        SdkThreads threads = new SdkThreads();
        CompletableFuture<String> registration = new CompletableFuture<>();
        CompletableFuture<String> stage = registration.whenCompleteAsync((end, failure) -> {}, threads.callbacks());

        threads.close();
        registration.complete("closed");

        assertThat(stage).succeedsWithin(TIMEOUT).isEqualTo("closed");
    }
}
