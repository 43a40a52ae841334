package io.rollcall.event;

import io.rollcall.model.Experimental;
import java.util.function.IntSupplier;

/**
 * Signals that a {@link io.rollcall.loadbalancer.policy.Bulkhead} was created for a service. The bulkhead exists until
 * the service is evicted. The suppliers return the current usage of the bulkhead, and are thread-safe so that gauges
 * can call them.
 *
 * @param service the name of the service
 * @param runningCalls returns the number of calls that are running in the bulkhead. Blocking calls are counted only if
 *     the policy sets a limit.
 * @param queuedCalls returns the number of calls that are waiting to enter the bulkhead
 * @since 0.1
 */
@Experimental
public record BulkheadCreatedEvent(String service, IntSupplier runningCalls, IntSupplier queuedCalls) {}
