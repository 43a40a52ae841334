package io.rollcall.dns;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryBackendProvider;
import java.net.URI;
import java.util.Set;

/**
 * The backend provider for DNS. Use {@code dns:} for the system's name servers, or {@code dns://10.0.0.2:53} for a
 * specific name server. The SDK loads this class through {@link java.util.ServiceLoader}, so applications only
 * configure the URL. This class is thread-safe.
 *
 * @since 0.1
 */
public final class DnsRegistryProvider implements RegistryBackendProvider {
    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
    public DnsRegistryProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of(DnsUrl.FORM.scheme());
    }

    /**
     * Creates a backend for the name server in the URL, or for the system's name servers.
     *
     * @throws IllegalArgumentException if the URL has an unknown query parameter or an invalid value
     */
    @Override
    public RegistryBackend create(URI endpoint, BackendContext context) {
        return new DnsRegistry(DnsUrl.of(endpoint), context);
    }

    @Override
    public boolean logsIn() {
        return false;
    }
}
