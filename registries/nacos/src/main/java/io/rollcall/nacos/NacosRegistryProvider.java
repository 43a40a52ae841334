package io.rollcall.nacos;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.support.AbstractRegistryProvider;
import java.net.URI;

/**
 * The backend provider for {@code nacos://host:8848} and, with TLS, {@code nacoss://host:8848}. The SDK loads this
 * class through {@link java.util.ServiceLoader}, so applications only configure the URL. This class is thread-safe.
 *
 * @since 0.1
 */
public final class NacosRegistryProvider extends AbstractRegistryProvider {

    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
    public NacosRegistryProvider() {
        super(NacosUrl.FORM);
    }

    /**
     * Creates a backend for one Nacos server.
     *
     * @throws IllegalArgumentException if the URL has an unknown query parameter or an invalid value
     */
    @Override
    public RegistryBackend create(URI endpoint, BackendContext context) {
        return new NacosRegistry(NacosUrl.of(endpoint), context);
    }
}
