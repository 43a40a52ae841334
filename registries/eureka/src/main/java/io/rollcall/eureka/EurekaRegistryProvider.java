package io.rollcall.eureka;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.support.AbstractRegistryProvider;
import java.net.URI;

/**
 * The backend provider for {@code eureka://host:8761} and, with TLS, {@code eurekas://host:8761}. The SDK loads this
 * class through {@link java.util.ServiceLoader}, so applications only configure the URL. This class is thread-safe.
 *
 * @since 0.1
 */
public final class EurekaRegistryProvider extends AbstractRegistryProvider {

    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
    public EurekaRegistryProvider() {
        super(EurekaUrl.FORM);
    }

    /**
     * Creates a backend for one Eureka server.
     *
     * @throws IllegalArgumentException if the URL has an unknown query parameter or an invalid value
     */
    @Override
    public RegistryBackend create(URI endpoint, BackendContext context) {
        return new EurekaRegistry(EurekaUrl.of(endpoint), context);
    }
}
