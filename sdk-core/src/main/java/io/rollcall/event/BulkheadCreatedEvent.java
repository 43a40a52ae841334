package io.rollcall.event;

import java.util.function.IntSupplier;

/**
 * A service has a {@link io.rollcall.loadbalancer.policy.Bulkhead} from now on, until the service is evicted. The
 * suppliers return the current usage. They are threadsafe and meant for gauges.
 *
 * @param service the service's name
 * @param runningCalls returns how many calls hold a place in the bulkhead. Blocking calls take a place only if the
 *     policy sets a limit
 * @param queuedCalls returns how many calls wait for a place
 * @since 0.1
 */
public record BulkheadCreatedEvent(String service, IntSupplier runningCalls, IntSupplier queuedCalls) {}
