/** Adds failover, circuit breakers and retries to the endpoints of a registry. Start with {@code GuardedRegistry}. */
@NullMarked
package io.rollcall.internal.registry.guard;

import org.jspecify.annotations.NullMarked;
