package io.rollcall.event;

import io.rollcall.model.Experimental;

/**
 * Signals that Rollcall has started to watch a service, because the service was called, looked up or prefetched.
 *
 * @param service the name of the service
 * @since 0.1
 */
@Experimental
public record ServiceWatchedEvent(String service) {}
