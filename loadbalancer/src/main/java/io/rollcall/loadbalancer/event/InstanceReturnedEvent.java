package io.rollcall.loadbalancer.event;

import io.rollcall.model.ServiceInstance;

/**
 * Signals that an ejected instance receives calls again.
 *
 * @param instance the instance whose ejection has ended
 * @since 0.1
 */
public record InstanceReturnedEvent(ServiceInstance instance) {}
