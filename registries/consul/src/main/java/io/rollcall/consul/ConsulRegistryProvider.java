package io.rollcall.consul;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.support.AbstractRegistryProvider;
import java.net.URI;

/**
 * The backend provider for {@code consul://host:8500} and, with TLS, {@code consuls://host:8501}. The SDK loads this
 * class through {@link java.util.ServiceLoader}, so applications only configure the URL. This class is thread-safe.
 *
 * <p>A metadata key that Consul allows is stored unchanged, unless it is reserved ({@code secure}, {@code consul-…},
 * {@code rollcall-…}) or contains an escape sequence such as {@code _x2E_}. If the application sets one of Spring Boot
 * Admin's dashed keys itself, its value takes precedence, and {@code rollcall-dashed-keys} lists the key. Consul
 * ignores the case of ids, so they must differ in more than case.
 *
 * <p>If callers read Consul's SRV records, set a weight on all instances of a service or on none, because an instance
 * without one has weight 1 there. While a check of another tool's instance warns, its {@code Warning} weight applies,
 * which Consul stores as 0 if it is omitted. Maintenance mode applies to the address, so remove a dead process's entry
 * that has it, or it also drains a new process there.
 *
 * <p>Consul keeps a service's index if a token's read permission changes, so callers may notice only at the service's
 * next change. They correct an empty list within {@code discoveryTtl}. Since Consul 1.10, the agent answers blocking
 * queries from its own copy, to which {@code consistency} does not apply. Rollcall therefore also asks a server once
 * per {@code discoveryTtl}.
 *
 * <p>Consul 1.8 keeps the connections of canceled queries for 30 s. It also keeps the old service's index if a tool
 * registers an existing {@code ID} under a new {@code Name}, so deregister the instance first.
 *
 * <p>The Consul client of Midway 3, a Node.js framework, accepts an instance if any one check passes, so it also calls
 * instances that are not UP. Such callers should query {@code /v1/health/service/NAME?passing} instead.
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
