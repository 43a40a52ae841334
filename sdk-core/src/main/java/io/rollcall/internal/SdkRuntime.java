package io.rollcall.internal;

import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * The clock, randomness and executors that all components of a {@link io.rollcall.Rollcall} share. The code that
 * creates the executors must shut them down.
 *
 * @param time the clock
 * @param randomness the source of jitter
 * @param scheduler runs short, non-blocking tasks
 * @param timeouts runs the timeouts of calls, also after {@code scheduler} has been shut down
 * @param io runs blocking requests to the registry
 * @param callbacks runs application code, which may block for a long time
 * @param log writes log lines for threads that must not block
 */
public record SdkRuntime(
        TimeSource time,
        Randomness randomness,
        ScheduledExecutorService scheduler,
        ScheduledExecutorService timeouts,
        Executor io,
        Executor callbacks,
        Executor log) {

    /** Creates a runtime with one scheduler, which writes log lines on the calling thread. */
    public SdkRuntime(
            TimeSource time,
            Randomness randomness,
            ScheduledExecutorService scheduler,
            Executor io,
            Executor callbacks) {
        this(time, randomness, scheduler, scheduler, io, callbacks, Runnable::run);
    }

    /** Returns a copy that uses {@code executor} for requests to the registry. */
    public SdkRuntime withIo(Executor executor) {
        return new SdkRuntime(time, randomness, scheduler, timeouts, executor, callbacks, log);
    }

    /**
     * Returns a new stage that mirrors {@code future} and completes on the callback executor. Failures are not wrapped
     * in a {@link CompletionException}.
     */
    public <T extends @Nullable Object> CompletionStage<T> stage(CompletableFuture<T> future) {
        CompletableFuture<T> stage = new CompletableFuture<>();
        (future.isDone() ? future : future.whenCompleteAsync((value, failure) -> {}, callbacks))
                .whenComplete((value, failure) -> {
                    if (failure == null) {
                        stage.complete(value);
                    } else {
                        stage.completeExceptionally(
                                failure instanceof CompletionException && failure.getCause() != null
                                        ? failure.getCause()
                                        : failure);
                    }
                });
        return stage;
    }
}
