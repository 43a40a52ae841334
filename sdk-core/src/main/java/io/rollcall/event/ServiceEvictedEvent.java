package io.rollcall.event;

import io.rollcall.model.Experimental;

/**
 * Signals that Rollcall has evicted a service from its cache and no longer watches it.
 *
 * @param service the name of the service
 * @since 0.1
 */
@Experimental
public record ServiceEvictedEvent(String service) {}
