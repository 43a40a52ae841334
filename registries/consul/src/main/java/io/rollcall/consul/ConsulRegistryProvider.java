package io.rollcall.consul;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.support.AbstractRegistryProvider;
import java.net.URI;

/**
 * The backend provider for {@code consul://host:8500} and, with TLS, {@code consuls://host:8501}. The SDK loads this
 * class through {@link java.util.ServiceLoader}, so applications only configure the URL. This class is thread-safe.
 *
 * @since 0.1
 */
public final class ConsulRegistryProvider extends AbstractRegistryProvider {

    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
    public ConsulRegistryProvider() {
        super(ConsulUrl.FORM);
    }

    /**
     * Creates a backend for one Consul agent.
     *
     * @throws IllegalArgumentException if the URL has an unknown query parameter or an invalid value. Also thrown if
     *     the credentials are a user name and password, or if both the URL and the context have a token
     */
    @Override
    public RegistryBackend create(URI endpoint, BackendContext context) {
        ConsulUrl url = ConsulUrl.of(endpoint);
        return new ConsulRegistry(url, context, WatchConfig.of(url.queries()));
    }

    @Override
    public boolean isAgentOnEachHost() {
        return true;
    }
}
