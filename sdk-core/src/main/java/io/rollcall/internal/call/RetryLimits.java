package io.rollcall.internal.call;

import io.rollcall.event.RetrySuspendedEvent;
import io.rollcall.event.RetrySuspendedEvent.Limit;
import io.rollcall.loadbalancer.InternalLoadBalancer;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.internal.retry.RetryBudget;
import io.rollcall.loadbalancer.internal.retry.TimeoutThrottle;
import io.rollcall.model.Outcome;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the service can afford another attempt of one call. Each retry and each hedge must pass three limits,
 * whose state all calls to the service share:
 *
 * <ol>
 *   <li>The {@link TimeoutThrottle} stops hedges, and retries after a timeout, while several instances time out.
 *   <li>The suppression stops retries of requests that {@linkplain InternalLoadBalancer#isFailingEverywhere fail on all
 *       instances}.
 *   <li>The {@link RetryBudget} limits the rate. It comes last, because checking it also consumes budget.
 * </ol>
 *
 * <p><em>Concurrency:</em> thread-safe.
 */
public final class RetryLimits {
    /** An error response that takes this long may report a timeout of a proxy or of a dependency. */
    private static final long SLOW_ERROR_NANOS = Duration.ofMillis(500).toNanos();

    private final LoadBalancer balancer;
    private final Consumer<RetrySuspendedEvent> listener;
    private volatile int timeouts;

    /** The kinds of attempts that the limits distinguish. */
    public enum RetryType {
        RETRY,
        /** A retry after a failure that hits many calls together, such as a crash or an overload. */
        BURST_RETRY,
        HEDGE
    }

    public RetryLimits(LoadBalancer balancer, Consumer<RetrySuspendedEvent> listener) {
        this.balancer = balancer;
        this.listener = listener;
    }

    /** Records the start of the call, which adds to the retry budget. */
    public void recordCall() {
        budget().recordCall();
    }

    void recordSuccess() {
        throttle().recordSuccess(timeouts);
    }

    synchronized void recordFailure(Selection selection, Outcome outcome, long latencyNanos) {
        if (outcome == Outcome.TIMEOUT) {
            throttle().recordTimeout(selection.instance().id(), timeouts++);
        } else if (latencyNanos >= SLOW_ERROR_NANOS && mayReportTimeout(outcome)) {
            throttle().recordSlowError(selection.instance().id(), timeouts++);
        }
    }

    private boolean mayReportTimeout(Outcome outcome) {
        return outcome == Outcome.GATEWAY_ERROR
                || (outcome == Outcome.SERVER_ERROR
                        && balancer.policy().retry().statuses().contains(HttpURLConnection.HTTP_INTERNAL_ERROR));
    }

    /** Asks for permission to send an attempt. Returns the limit that forbids the attempt, or null if there is none. */
    public @Nullable Limit acquirePermission(Selection selection, RetryType type) {
        if ((timeouts > 0 || type == RetryType.HEDGE) && !throttle().allowsRetry()) {
            return reportLimit(Limit.THROTTLE);
        }
        if (InternalLoadBalancer.isFailingEverywhere(selection)) {
            return reportLimit(Limit.SUPPRESSION);
        }
        return budget().acquire(type == RetryType.BURST_RETRY) ? null : reportLimit(Limit.BUDGET);
    }

    /** Gives back the permission for an attempt that was not sent. */
    void releasePermission() {
        budget().release();
    }

    /** Returns the explanation of {@code limit} for the call's exception. */
    static String describeLimit(Limit limit) {
        return switch (limit) {
            case THROTTLE -> "several instances are timing out, so retries are suspended";
            case SUPPRESSION -> "similar requests are failing on all instances, so retries are suspended";
            case BUDGET -> "the retry budget of the service is exhausted";
        };
    }

    private Limit reportLimit(Limit limit) {
        listener.accept(new RetrySuspendedEvent(balancer.service(), limit));
        return limit;
    }

    private RetryBudget budget() {
        return InternalLoadBalancer.retryBudget(balancer);
    }

    private TimeoutThrottle throttle() {
        return InternalLoadBalancer.timeoutThrottle(balancer);
    }
}
