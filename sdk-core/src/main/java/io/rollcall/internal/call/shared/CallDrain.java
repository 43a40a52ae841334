package io.rollcall.internal.call.shared;

import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits for outgoing calls to complete during shutdown. The wait ends only after 200 ms without any running call. A
 * shorter gap is not enough, because the handler of an incoming request may make several calls in sequence. If no call
 * has run since shutdown started, there is no wait.
 *
 * <p><em>Concurrency:</em> one thread creates and starts this object. The checks then run on the scheduler, without
 * blocking a thread.
 */
public final class CallDrain {
    private static final long QUIET_NANOS = Duration.ofMillis(200).toNanos();
    private static final long CHECK_INTERVAL_NANOS = Duration.ofMillis(20).toNanos();

    private final CallEnvironment calls;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private final boolean quiet;
    private long count;
    private long quietSince;

    /** Creates a drain. Call this constructor when shutdown starts. */
    public CallDrain(CallEnvironment calls) {
        this.calls = calls;
        this.quiet = !calls.outgoing().isAnyRunning();
        this.count = calls.outgoing().count();
    }

    /** Blocks until no call has run for 200 ms. Returns false if {@code bound} elapses first. */
    public boolean await(Duration bound) {
        try {
            return whenOver(bound).get(bound.plusSeconds(1).toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) { // The scheduler is not running.
            return false;
        }
    }

    /** Returns a future that completes with true when no call has run for 200 ms, or with false after {@code bound}. */
    public CompletableFuture<Boolean> whenOver(Duration bound) {
        if (quiet && isQuiet()) {
            done.complete(true);
        } else {
            quietSince = time().nanoTime();
            check(quietSince + bound.toNanos());
        }
        return done;
    }

    private void check(long end) {
        long now = time().nanoTime();
        if (!isQuiet()) {
            quietSince = now;
        }
        if (now - quietSince >= QUIET_NANOS) {
            done.complete(true);
        } else if (now - end >= 0) {
            done.complete(false);
        } else {
            checkLater(end);
        }
    }

    private void checkLater(long end) {
        try {
            calls.runtime().scheduler().schedule(() -> check(end), CHECK_INTERVAL_NANOS, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            done.complete(false);
        }
    }

    /** Returns true if no call is running and no call has started since the previous check. */
    private boolean isQuiet() {
        boolean running = calls.outgoing().isAnyRunning();
        long before = count;
        count = calls.outgoing().count();
        return !running && count == before;
    }

    private TimeSource time() {
        return calls.runtime().time();
    }
}
