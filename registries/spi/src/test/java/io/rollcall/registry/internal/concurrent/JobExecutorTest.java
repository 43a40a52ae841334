package io.rollcall.registry.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class JobExecutorTest {
    private final List<Runnable> workers = new ArrayList<>();
    private final List<Object> results = new ArrayList<>();
    private final JobExecutor executor = new JobExecutor(this::addWorker, "test", 2);
    private boolean outOfThreads;

    private void addWorker(Runnable worker) {
        if (outOfThreads) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        workers.add(worker);
    }

    private void runWorkers() throws InterruptedException {
        Thread thread = new Thread(() -> workers.forEach(Runnable::run), "idle");
        thread.setUncaughtExceptionHandler((source, failure) -> results.add(failure.getMessage()));
        thread.start();
        thread.join();
    }

    @Test
    void queuesTasksInOrderBeyondLimit() throws InterruptedException {
        List.of(1, 2, 3, 4).forEach(number -> executor.execute(() -> results.add(number)));
        runWorkers();

        assertThat(workers).hasSize(2);
        assertThat(results).containsExactly(1, 2, 3, 4);
    }

    @Test
    void namesThreadOnlyDuringJob() throws InterruptedException {
        Runnable recordName = () -> results.add(Thread.currentThread().getName());
        executor.execute(recordName);
        workers.add(recordName);
        runWorkers();

        assertThat(results).containsExactly("rollcall-test", "idle");
    }

    @Test
    void continuesAfterFailedTask() throws InterruptedException {
        executor.execute(() -> {
            throw new StackOverflowError("failure");
        });
        executor.execute(() -> results.add("next"));
        runWorkers();

        assertThat(results).containsExactly("failure", "next");
    }

    @Test
    void recoversAfterThreadsRanOut() throws InterruptedException {
        outOfThreads = true;
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> executor.execute(() -> results.add("rejected")))
                    .isInstanceOf(OutOfMemoryError.class);
        }
        outOfThreads = false;
        executor.execute(() -> results.add("accepted"));
        runWorkers();

        assertThat(results).containsExactly("accepted");
    }

    @Test
    void finishesQueueAfterShutdown() throws InterruptedException {
        List.of(1, 2, 3).forEach(number -> executor.execute(() -> results.add(number)));
        executor.shutdown();
        assertThat(executor.isTerminated()).isFalse();
        assertThatThrownBy(() -> executor.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        runWorkers();

        assertThat(results).containsExactly(1, 2, 3);
        assertThat(executor.isTerminated()).isTrue();
    }

    @Test
    void interruptsOnlyRunningTaskOnShutdownNow() throws InterruptedException {
        Runnable recordInterrupt = () -> results.add(Thread.currentThread().isInterrupted());
        executor.execute(() -> {
            executor.shutdownNow();
            recordInterrupt.run();
        });
        executor.execute(() -> results.add("dropped"));
        workers.add(recordInterrupt);
        runWorkers();

        assertThat(results).containsExactly(true, false);
    }

    @Test
    void continuesIfReportingFailureFails() throws InterruptedException {
        Runnable allocation = () -> {
            throw new OutOfMemoryError("Java heap space");
        };
        executor.execute(() -> Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> allocation.run()));
        executor.execute(allocation);
        executor.execute(() -> results.add("next"));
        executor.shutdown();

        runWorkers();

        assertThat(results).containsExactly("next");
        assertThat(executor.isTerminated()).isTrue();
    }
}
