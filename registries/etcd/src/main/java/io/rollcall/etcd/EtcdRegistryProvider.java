package io.rollcall.etcd;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.support.AbstractRegistryProvider;
import java.net.URI;
import java.time.Duration;

/**
 * The backend provider for {@code etcd://host:2379} and, with TLS, {@code etcds://host:2379}. The SDK loads this class
 * through {@link java.util.ServiceLoader}, so applications only configure the URL. This class is thread-safe.
 *
 * @since 0.1
 */
public final class EtcdRegistryProvider extends AbstractRegistryProvider {
    /**
     * The time after which an idle watch stream is replaced. If the connection has died unnoticed, a change is then
     * delayed by at most 30 seconds.
     */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(25);

    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
    public EtcdRegistryProvider() {
        super(EtcdUrl.FORM);
    }

    /**
     * Creates a backend for one member of an etcd cluster.
     *
     * @throws IllegalArgumentException if the URL has an unknown query parameter or an invalid value
     */
    @Override
    public RegistryBackend create(URI endpoint, BackendContext context) {
        return new EtcdRegistry(EtcdUrl.of(endpoint), context, IDLE_TIMEOUT);
    }
}
