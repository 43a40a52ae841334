package io.rollcall.event;

import io.rollcall.model.Experimental;
import io.rollcall.registry.RegistryException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a request to the registry has completed. One event covers the request and all of its retries.
 *
 * @param operation the type of request
 * @param service the name of the service, or null if the request is not about a single service
 * @param duration the total duration, including retries
 * @param failure the failure, or null if the request succeeded
 * @since 0.1
 */
@Experimental
public record RegistryCallEvent(
        Operation operation,
        @Nullable String service,
        Duration duration,
        @Nullable RegistryException failure) {

    /** The type of a request to the registry. */
    public enum Operation {
        /** Registers an instance. */
        REGISTER,
        /** Renews a lease. */
        HEARTBEAT,
        /** Removes an instance. */
        DEREGISTER,
        /** Checks whether an instance is still listed. */
        CHECK,
        /** Fetches the instances of a service. */
        FETCH,
        /** Fetches the names of all services. */
        SERVICES
    }
}
