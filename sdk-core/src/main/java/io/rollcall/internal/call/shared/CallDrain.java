package io.rollcall.internal.call.shared;

import io.rollcall.loadbalancer.internal.concurrent.ScheduledTask;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Waits for outgoing calls to complete during shutdown. The wait ends only after 200 ms without any running call. A
 * shorter gap is not enough, because the handler of an incoming request may make several calls in sequence. If no call
 * has run since shutdown started, there is no wait.
 *
 * <p>A response that is already open when the wait starts may be forgotten, so its caller gets only 200 ms to ask for
 * the body. A response that arrives during the wait counts as running until it has been read or closed.
 *
 * <p>WebSockets and {@code text/event-stream} responses are not awaited, and an external host only until its response
 * headers. After the wait, a blocking {@code service.call}, which Feign and {@code RestTemplate} use, continues and
 * retries without a backoff.
 *
 * <p><em>Concurrency:</em> one thread creates and starts this object. The checks then run on the scheduler, without
 * blocking a thread.
 */
public final class CallDrain {
    private static final long QUIET_PERIOD_NANOS = Duration.ofMillis(200).toNanos();
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

    private final CallEnvironment environment;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private Set<OpenResponses.Entry> earlierResponses = Set.of();
    private boolean hasSeenCall;
    private long callCount;
    private long quietStartNanos;

    /** Creates a drain. Call this constructor when shutdown starts. */
    public CallDrain(CallEnvironment environment) {
        this.environment = environment;
        this.hasSeenCall = environment.outgoingCalls().isAnyRunning();
        this.callCount = environment.outgoingCalls().startedCount();
    }

    /** Blocks until no call has run for 200 ms. Returns false if calls outlast {@code timeout}. */
    public boolean await(Duration timeout) {
        Tasks.awaitDone(whenDrained(timeout), timeout.plusSeconds(1)); // The scheduler may not be running.
        return result.getNow(false);
    }

    /**
     * Returns a future that completes with true when no call has run for 200 ms, or with false if calls outlast
     * {@code timeout}.
     */
    public CompletableFuture<Boolean> whenDrained(Duration timeout) {
        earlierResponses = environment.openResponses().snapshot();
        if (!hasSeenCall && isQuiet() && earlierResponses.isEmpty()) {
            result.complete(true);
        } else {
            quietStartNanos = time().nanoTime();
            checkDrained(quietStartNanos + timeout.toNanos());
        }
        return result;
    }

    private void checkDrained(long deadlineNanos) {
        long now = time().nanoTime();
        if (!isQuiet()) {
            quietStartNanos = now;
        }
        if (now - quietStartNanos >= QUIET_PERIOD_NANOS) {
            result.complete(true);
        } else if (now - deadlineNanos >= 0) {
            result.complete(!hasSeenCall);
        } else {
            scheduleCheck(deadlineNanos);
        }
    }

    private void scheduleCheck(long deadlineNanos) {
        ScheduledTask check = Tasks.scheduleWithRetry(
                environment.runtime().scheduler(), CHECK_INTERVAL, () -> checkDrained(deadlineNanos));
        if (check.isRejected()) {
            result.complete(false);
        }
    }

    /** Returns true if no call is running and no call has started since the previous check. */
    private boolean isQuiet() {
        boolean running = environment.outgoingCalls().isAnyRunning()
                || !earlierResponses.containsAll(environment.openResponses().snapshot());
        long previousCount = callCount;
        callCount = environment.outgoingCalls().startedCount();
        boolean quiet = !running && callCount == previousCount;
        hasSeenCall |= !quiet;
        return quiet;
    }

    private TimeSource time() {
        return environment.runtime().time();
    }
}
