package io.rollcall.mock.internal.relay;

import io.rollcall.mock.instance.RegisteredInstance;

/**
 * A registered instance whose lease must be renewed by heartbeats.
 *
 * @param instance the instance
 * @param contactedDirectly whether the instance itself has contacted this registry within the last TTL. Requests that a
 *     relay sends on behalf of the instance do not count.
 * @param drained whether {@link io.rollcall.mock.MockRegistry#drain} overrides the status that the instance reports
 */
public record LeasedInstance(RegisteredInstance instance, boolean contactedDirectly, boolean drained) {}
