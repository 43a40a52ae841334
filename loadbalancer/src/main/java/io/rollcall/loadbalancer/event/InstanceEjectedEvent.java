package io.rollcall.loadbalancer.event;

import io.rollcall.model.ServiceInstance;
import java.time.Duration;

/**
 * Signals that an instance was ejected and temporarily receives no calls.
 *
 * @param instance the ejected instance
 * @param reason the reason, such as {@code 4 of its last 4 calls failed, against 0% at the other instances}
 * @param duration an estimate of the ejection's length at the current call rate. The ejection ends sooner if traffic
 *     rises. If the instance is unreachable, this is the time until the first probe.
 * @since 0.1
 */
public record InstanceEjectedEvent(ServiceInstance instance, String reason, Duration duration) {
    /** The reason if the instance has announced an ordinary stop. No call to it has failed. */
    public static final String SHUTTING_DOWN = "it is shutting down";
}
