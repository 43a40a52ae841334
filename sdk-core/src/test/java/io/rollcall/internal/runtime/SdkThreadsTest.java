package io.rollcall.internal.runtime;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.Pause;
import io.rollcall.registry.SharedThreads;
import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SdkThreadsTest {

    @Test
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
        await().until(() ->
                !((ScheduledThreadPoolExecutor) threads.scheduler()).getQueue().isEmpty());

        threads.close();

        await().untilTrue(finished);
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

    @Test
    void poolThreadInheritsNothingFromRequestThatStartsIt() {
        ThreadLocal<String> user = new InheritableThreadLocal<>();
        CompletableFuture<List<Object>> context = new CompletableFuture<>();
        try (SdkThreads threads = new SdkThreads()) {
            Thread request = new Thread(() -> {
                user.set("ann");
                context.completeAsync(
                        () -> Arrays.asList(Thread.currentThread().getContextClassLoader(), user.get()),
                        threads.health());
            });
            request.setContextClassLoader(ClassLoader.getPlatformClassLoader());
            request.start();

            assertThat(context)
                    .succeedsWithin(AWAIT_TIMEOUT)
                    .isEqualTo(Arrays.asList(Thread.currentThread().getContextClassLoader(), null));
        }
    }

    @Test
    void keepsIdleThreadsLongerThanEurekasHeartbeatInterval() {
        try (SdkThreads threads = new SdkThreads()) {
            ThreadPoolExecutor pool = (ThreadPoolExecutor) threads.shared().pool();

            assertThat(pool.getKeepAliveTime(TimeUnit.SECONDS)).isGreaterThan(30);
        }
    }

    @Test
    void retriesDelayedTaskOfBackendUntilThreadIsAvailable() {
        VirtualScheduler time = new VirtualScheduler();
        AtomicInteger attempts = new AtomicInteger();

        new SharedThreads(time, time).schedule(Duration.ZERO, () -> {
            if (attempts.incrementAndGet() < 3) {
                throw new OutOfMemoryError("unable to create native thread");
            }
        });
        time.advance(Duration.ofMinutes(1));

        assertThat(attempts).hasValue(3);
        assertThat(time.pending()).isZero();
    }
}
