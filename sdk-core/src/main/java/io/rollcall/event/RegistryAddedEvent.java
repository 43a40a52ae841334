package io.rollcall.event;

import io.rollcall.model.Experimental;

/**
 * Signals that Rollcall has started to use a registry for discovery.
 *
 * @param registry the comma-separated endpoints of the registry without credentials, such as
 *     {@code eureka://10.0.0.5:8761}
 * @since 0.1
 */
@Experimental
public record RegistryAddedEvent(String registry) {}
