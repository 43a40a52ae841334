package io.rollcall.gossip;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.support.AbstractRegistryProvider;
import java.net.URI;

/**
 * The backend provider for {@code gossip://host:7946}. The SDK loads this class through
 * {@link java.util.ServiceLoader}, so applications only configure the URL. This class is thread-safe.
 *
 * <p>If Consul would misread an instance's metadata, such as {@code build=1.4.2}, the tags are written as {@code _id}
 * and {@code _build}.
 *
 * @since 0.1
 */
public final class GossipRegistryProvider extends AbstractRegistryProvider {

    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
    public GossipRegistryProvider() {
        super(GossipUrl.FORM);
    }

    /**
     * Creates a backend that joins the gossip cluster at its first request.
     *
     * @throws IllegalArgumentException if the URL is invalid, the key file is unreadable, or the context has
     *     credentials. Also thrown if the cluster includes other hosts and has no encryption key
     */
    @Override
    public RegistryBackend create(URI endpoint, BackendContext context) {
        return new GossipRegistry(GossipUrl.of(endpoint), context);
    }

    @Override
    public boolean logsIn() {
        return false;
    }
}
