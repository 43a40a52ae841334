package io.rollcall.loadbalancer.event;

import io.rollcall.model.ServiceInstance;

/**
 * An instance became degraded, or has recovered. It is degraded from when its health score leaves it 1/16 of its share
 * or less until it has its full share again.
 *
 * @param instance the instance
 * @param degraded false if the instance has recovered
 * @param reason why it is degraded, such as {@code 18 of its last 20 calls were slow, against 0% at the other
 *     instances}; {@code recovered} otherwise
 * @since 0.1
 */
public record InstanceHealthEvent(ServiceInstance instance, boolean degraded, String reason) {}
