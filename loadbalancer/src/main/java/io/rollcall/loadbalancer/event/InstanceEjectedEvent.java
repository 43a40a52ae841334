package io.rollcall.loadbalancer.event;

import io.rollcall.model.ServiceInstance;
import java.time.Duration;

/**
 * An instance was ejected: it gets no calls for a while.
 *
 * @param instance the instance
 * @param reason the reason, such as {@code 4 of its last 4 calls failed, against 0% at the other instances}
 * @param duration the expected length of the ejection; if no connection could be made, the time until the instance is
 *     probed
 * @since 0.1
 */
public record InstanceEjectedEvent(ServiceInstance instance, String reason, Duration duration) {}
