package io.rollcall.nacos;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.support.AbstractRegistryProvider;
import java.net.URI;

/**
 * The backend provider for {@code nacos://host:8848} and, with TLS, {@code nacoss://host:8848}. The SDK loads this
 * class through {@link java.util.ServiceLoader}, so applications only configure the URL. This class is thread-safe.
 *
 * <p>Without Nacos' v1 API, the metadata travels in the URL, so it appears in access logs, and holds about 700 Chinese
 * characters. With {@code push=false}, listing the services then needs an admin.
 *
 * <p>Replicas behind one address share one entry, which the newest owns. When it leaves, an older one with the default
 * id takes over within a heartbeat, and calls fail until then.
 *
 * <p>A protection threshold can make Nacos report all instances as healthy. The low weight of an instance that is not
 * UP then limits the calls of weighted balancers, but Spring's default balancer calls it as usual.
 *
 * <p>A persistent instance does not notice Offline. If the console saves its weight 0 while it is not UP, set the
 * weight again. Nacos' batch API for metadata resets the weights.
 *
 * <p>Nacos does not report restarts. Rollcall assumes one, and retains the instances, only if they are missing after a
 * failed request.
 *
 * <p>The parameter {@code ttl} replaces the metadata {@code preserved.heart.beat.*} and
 * {@code preserved.ip.delete.timeout}.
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
