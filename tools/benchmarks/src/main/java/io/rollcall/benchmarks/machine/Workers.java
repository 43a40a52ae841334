package io.rollcall.benchmarks.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs a task on several threads concurrently. */
public final class Workers {
    private Workers() {}

    public interface Work {
        /**
         * Runs the task on one thread.
         *
         * @param worker the index of the thread, starting at 0
         */
        void run(int worker) throws Exception;
    }

    /** Runs {@code work} on {@code count} new threads, and waits for all threads to finish. */
    public static void run(int count, Work work) throws InterruptedException, ExecutionException {
        ExecutorService executor = Executors.newFixedThreadPool(count);
        try {
            List<Future<?>> futures = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                int worker = i;
                futures.add(executor.submit((Callable<?>) () -> {
                    work.run(worker);
                    return null;
                }));
            }
            for (Future<?> future : futures) {
                future.get();
            }
        } finally {
            executor.shutdownNow();
        }
    }
}
