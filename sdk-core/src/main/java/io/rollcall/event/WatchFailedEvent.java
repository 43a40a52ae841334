package io.rollcall.event;

import io.rollcall.model.Experimental;
import io.rollcall.registry.RegistryException;
import org.jspecify.annotations.Nullable;

/**
 * Signals that the watch received an error or invalid data for a service. The watch stays open for all services.
 * Rollcall uses the cached instances of the affected service until it receives valid data.
 *
 * @param service the name of the service, or null if the affected service is unknown
 * @param failure the cause of the failure
 * @since 0.1
 */
@Experimental
public record WatchFailedEvent(@Nullable String service, RegistryException failure) {}
