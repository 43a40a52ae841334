package io.rollcall.registry;

import io.rollcall.model.Experimental;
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
@Experimental
public interface RegistryBackendProvider {

    /** Returns the supported URL schemes in lower case, such as {@code http} or {@code consul}. */
    Set<String> schemes();

    /**
     * Creates a backend for one endpoint. The backend must connect lazily, so that this method succeeds even if the
     * endpoint is down.
     *
     * @param endpoint the URL of the endpoint, without user info. The SDK passes the user info in
     *     {@link BackendContext#credentials()}
     * @throws IllegalArgumentException if the URL contains a part that this registry does not support
     */
    RegistryBackend create(URI endpoint, BackendContext context);

    /**
     * Returns whether the registry runs an agent on each host, as Consul does. With such a registry, callers may run on
     * other hosts even if the registry URL is a loopback address. If an instance has no configured host, the SDK
     * therefore prefers to register a non-loopback address. The default implementation returns false.
     */
    default boolean isAgentOnEachHost() {
        return false;
    }

    /**
     * Returns whether the backends send {@link BackendContext#credentials()} to a server. The default implementation
     * returns true.
     */
    default boolean logsIn() {
        return true;
    }

    /**
     * Returns whether the connections to {@code endpoint} do not use {@link BackendContext#tls()}. If the application
     * has TLS settings, the SDK refuses to {@linkplain #logsIn log in} to such an endpoint on another host. The default
     * implementation returns true, so a provider that supports TLS must override it.
     *
     * @param endpoint the URL of the endpoint, without user info
     */
    default boolean ignoresTls(URI endpoint) {
        return true;
    }
}
