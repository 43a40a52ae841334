package io.rollcall.eureka;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.support.AbstractRegistryProvider;
import java.net.URI;

/**
 * The backend provider for {@code eureka://host:8761} and, with TLS, {@code eurekas://host:8761}. The SDK loads this
 * class through {@link java.util.ServiceLoader}, so applications only configure the URL. This class is thread-safe.
 *
 * <p>The backend downloads the registry again if its copy does not match the server's hash or is two minutes old. It
 * also does so about once an hour, regardless of {@code discoveryTtl}, because a wrong copy can match the hash.
 *
 * <p>Eureka does not report restarts. Rollcall assumes one if instances are missing after a failed request, or if over
 * half disappear together. It then retains them for 90 s, which also becomes the default for the client's other
 * registries.
 *
 * <p>If another client's instance enables both ports, Rollcall calls {@code securePort} over TLS, as Spring Cloud does.
 * An instance with its own {@code virtual-host-name} still gets the calls for its application's name, unless it also
 * has another {@code appname}. Armeria 1.37 rejects a service that has a host name in {@code ipAddr}, so register IP
 * addresses for such callers.
 *
 * <p>Eureka 2.0.6 stores status overrides by instance id alone, so keep ids unique across applications. It can also
 * cache a list that lacks a new instance for three minutes. The first heartbeat repairs that, except at a restarted
 * peer, where a lower {@code eureka.server.response-cache-auto-expiration-in-seconds} helps.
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
