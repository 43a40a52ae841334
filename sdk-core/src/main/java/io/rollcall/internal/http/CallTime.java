package io.rollcall.internal.http;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.call.CallBounds;
import io.rollcall.internal.call.TimeLimit;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okio.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * The remaining time of one call, by the policy's limit, by that of the request being served, and by OkHttp's own.
 *
 * <p><em>Concurrency:</em> any thread of the call may read; only the call's own waits and ends it.
 */
final class CallTime implements CallBounds {
    private final SdkRuntime runtime;
    private final Call call;
    private final long startNanos;
    private final CallerTag caller;
    private final ServicePolicy policy;
    private final TimeLimit limit;
    private final @Nullable ResponseTimer timer;

    CallTime(Call call, String service, ServicePolicy policy, SdkRuntime runtime) {
        this.runtime = runtime;
        this.call = call;
        this.startNanos = runtime.time().nanoTime();
        this.caller = CallerTag.of(call, startNanos);
        this.policy = policy;
        this.limit = TimeLimit.of(policy.timeout(), caller.balancing(service, startNanos), caller.deadline());
        Duration bound = limit.bound();
        this.timer =
                bound == null || limit.isOver() ? null : new ResponseTimer(call::cancel, bound, runtime.scheduler());
    }

    CallerTag caller() {
        return caller;
    }

    /** Stops counting. False if the limit was reached before. */
    boolean end() {
        return timer == null || timer.met();
    }

    /** Completes when the call is cancelled, as it also is when a limit is reached. */
    CompletableFuture<?> ended() {
        return limit.isOver() ? CompletableFuture.completedFuture(null) : Cancellation.futureOf(call);
    }

    @Override
    public boolean isCancelled() {
        return call.isCanceled();
    }

    @Override
    public boolean isMissed() {
        return limit.isOver() || (timer != null && timer.missed());
    }

    @Override
    public TimeLimit limit() {
        return limit;
    }

    @Override
    public boolean hasRoomFor(Duration wait) {
        return wait.toNanos() < nanosLeft();
    }

    @Override
    public @Nullable Duration attemptTimeout() {
        Duration each = policy.attemptTimeout();
        long left = Math.min(nanosLeft(), each == null ? Long.MAX_VALUE : each.toNanos());
        return left == Long.MAX_VALUE ? null : Duration.ofNanos(Math.max(0, left));
    }

    /** The time left by all limits; the greatest number without one. */
    private long nanosLeft() {
        Duration bound = limit.bound();
        long own = callNanosLeft();
        return Math.min(
                bound == null
                        ? Long.MAX_VALUE
                        : bound.toNanos() - (runtime.time().nanoTime() - startNanos),
                own == 0 ? Long.MAX_VALUE : own);
    }

    /** Whether OkHttp's own limits of the call were reached. */
    boolean isOverForTheCall() {
        return callNanosLeft() == 1;
    }

    /**
     * The time left by OkHttp's own limits of the call, its timeout and its deadline: at least 1, or 0 without a limit.
     */
    long callNanosLeft() {
        Timeout limits = call.timeout();
        long now = runtime.time().nanoTime();
        long left = limits.timeoutNanos() == 0 ? Long.MAX_VALUE : caller.balancedNanos() + limits.timeoutNanos() - now;
        if (limits.hasDeadline()) {
            left = Math.min(left, limits.deadlineNanoTime() - now);
        }
        return left == Long.MAX_VALUE ? 0 : Math.max(1, left);
    }

    /**
     * Waits for so long, or until the call is cancelled.
     *
     * @throws IOException if its caller cancels it, or the thread is interrupted
     */
    void pause(Duration wait, Cancellation cancellation) throws IOException {
        ScheduledFuture<?> alarm;
        try {
            alarm = runtime.scheduler().schedule(() -> {}, wait.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return; // The SDK is closed, and its scheduler with it.
        }
        cancellation.then(() -> alarm.cancel(false));
        try {
            alarm.get();
        } catch (CancellationException e) {
            // The call was cancelled, or the SDK is closed.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } finally {
            alarm.cancel(false);
        }
        if (call.isCanceled() && !isMissed()) {
            throw new IOException("Canceled");
        }
    }
}
