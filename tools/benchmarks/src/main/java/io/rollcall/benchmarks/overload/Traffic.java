package io.rollcall.benchmarks.overload;

import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** An open-loop load generator. Calls start at random times and do not wait for earlier calls to complete. */
record Traffic(double perSecond, Duration duration) {
    /** The threads that make the calls. A thread exits after it has been idle for 1 minute. */
    static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    /** The operation that generates the load. */
    interface Call {
        /** Makes a call and returns the response status. */
        int call() throws IOException;
    }

    /** The results of a set of calls. This class is thread-safe. */
    static final class Outcome {
        private final Samples successLatencies = new Samples();
        private final AtomicInteger calls = new AtomicInteger();
        private final AtomicInteger rejections = new AtomicInteger();

        private void add(int status, long nanos) {
            calls.incrementAndGet();
            if (status == 200) {
                successLatencies.add(nanos);
            } else if (status == 429 || status == 503) {
                rejections.incrementAndGet();
            }
        }

        /** Returns the latencies of successful calls, measured from their scheduled start times. */
        Samples successLatencies() {
            return successLatencies;
        }

        /** Returns the successful calls per second, for a run of the given length. */
        double perSecond(Duration duration) {
            return successLatencies.count() / (duration.toNanos() / 1e9);
        }

        /** Merges the results of completed runs. */
        static Outcome merge(List<Outcome> outcomes) {
            Outcome total = new Outcome();
            for (Outcome outcome : outcomes) {
                total.successLatencies.add(outcome.successLatencies);
                total.calls.addAndGet(outcome.calls.get());
                total.rejections.addAndGet(outcome.rejections.get());
            }
            return total;
        }

        /** Returns the number of calls. */
        int calls() {
            return calls.get();
        }

        /** Returns the number of calls that failed or timed out. */
        int failures() {
            return calls.get() - successLatencies.count();
        }

        /** Returns the fraction of calls that got status 429 or 503. */
        double rejectedShare() {
            return (double) rejections.get() / calls.get();
        }
    }

    /** Makes the calls, waits for them to complete, and adds their results to {@code outcome}. */
    void run(Call call, Outcome outcome) throws InterruptedException, ExecutionException {
        run(List.of(call), List.of(outcome));
    }

    /**
     * Distributes the calls over {@code users} in round-robin order. Each user's results go to the element of
     * {@code outcomes} with the same index.
     */
    void run(List<Call> users, List<Outcome> outcomes) throws InterruptedException, ExecutionException {
        TimeSource time = TimeSource.system();
        SplittableRandom random = new SplittableRandom(1);
        List<Future<?>> calls = new ArrayList<>();
        long startNanos = time.nanoTime();
        long offsetNanos = 0;
        while (offsetNanos < duration.toNanos()) {
            long dueNanos = startNanos + offsetNanos;
            for (long remainingNanos = dueNanos - time.nanoTime();
                    remainingNanos > 0;
                    remainingNanos = dueNanos - time.nanoTime()) {
                LockSupport.parkNanos(remainingNanos);
            }
            int user = calls.size() % users.size();
            calls.add(EXECUTOR.submit(() -> {
                outcomes.get(user).add(callForStatus(users.get(user)), time.nanoTime() - dueNanos);
            }));
            offsetNanos += (long) (-Math.log(1 - random.nextDouble()) * 1e9 / perSecond);
        }
        for (Future<?> future : calls) {
            future.get();
        }
    }

    /** Makes a call and returns the response status, or 0 if no response arrived in time. */
    static int callForStatus(Call call) {
        try {
            return call.call();
        } catch (IOException e) {
            return 0;
        }
    }
}
