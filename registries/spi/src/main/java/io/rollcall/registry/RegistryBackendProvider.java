package io.rollcall.registry;

import java.net.URI;
import java.util.Set;

/**
 * A factory for the backends of one kind of registry. The SDK discovers implementations through
 * {@link java.util.ServiceLoader}, and selects a provider by the scheme of the registry URL. Implementations must be
 * thread-safe.
 *
 * @see RegistryBackend
 * @since 0.1
 */
public interface RegistryBackendProvider {

    /** Returns the supported URL schemes in lower case, such as {@code http} or {@code consul}. */
    Set<String> schemes();

    /**
     * Creates a backend for one endpoint. The backend must connect lazily, so this method succeeds even if the endpoint
     * is down.
     *
     * @param endpoint the URL of the endpoint. Any user info has been moved to {@link BackendContext#credentials()}
     * @throws IllegalArgumentException if the URL contains a part that this registry does not support
     */
    RegistryBackend create(URI endpoint, BackendContext context);

    /**
     * Returns whether the registry runs an agent on each host, as Consul does. With such a registry, a loopback
     * endpoint does not imply that all callers run on this host. An instance without a configured host therefore
     * registers a non-loopback address if the host has one. The default implementation returns false.
     */
    default boolean isAgentOnEachHost() {
        return false;
    }
}
