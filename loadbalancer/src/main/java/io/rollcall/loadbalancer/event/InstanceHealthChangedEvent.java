package io.rollcall.loadbalancer.event;

import io.rollcall.model.ServiceInstance;

/**
 * Signals that an instance became degraded or has recovered. An instance is degraded when its health score cuts its
 * traffic to 1/16 of the normal share or less. An instance has recovered when it receives its full share of the traffic
 * again.
 *
 * @param instance the affected instance
 * @param degraded true if the instance became degraded, and false if it has recovered
 * @param reason {@code recovered}, or the reason for the degradation, such as {@code 18 of its last 20 calls were slow,
 *     against 0% at the other instances}
 * @since 0.1
 */
public record InstanceHealthChangedEvent(ServiceInstance instance, boolean degraded, String reason) {}
