package io.rollcall.event;

import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;

/**
 * Signals that one attempt of a load-balanced call has completed. Use this event to log or count retries and hedged
 * attempts. To track outcomes per instance, use {@link io.rollcall.loadbalancer.event.LoadBalancerListener#onFinished}.
 *
 * <pre>{@code
 * public void onCallAttempt(CallAttemptEvent event) {
 *     if (event.kind() == CallAttemptEvent.Kind.RETRY) {
 *         retries.increment();
 *     }
 * }
 * }</pre>
 *
 * @param instance the instance that was called
 * @param kind the reason for the attempt
 * @param outcome the outcome of the attempt
 * @param duration the time until the response started to arrive or the attempt failed
 * @since 0.1
 */
public record CallAttemptEvent(ServiceInstance instance, Kind kind, Outcome outcome, Duration duration) {

    /** The reason for an attempt. */
    public enum Kind {
        /** The first attempt of a call. */
        FIRST,
        /** A retry after an earlier attempt failed. */
        RETRY,
        /** A parallel attempt that was started because an earlier attempt is slow. The first response wins. */
        HEDGE
    }
}
