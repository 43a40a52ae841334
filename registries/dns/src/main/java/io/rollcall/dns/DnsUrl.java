package io.rollcall.dns;

import io.rollcall.registry.support.RegistryUrl;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A parsed DNS URL, with an optional name server and the naming scheme for services.
 *
 * <pre>dns://10.0.0.2:8600?domain=service.consul</pre>
 *
 * @param domain the domain of the services, or null to look up service names unchanged. A {@code *} in the domain
 *     stands for the service name
 * @param port the port for instances that have an address record but no SRV record, or 0 to ignore such instances
 * @param isTcp true to always use TCP, or false to use TCP only for truncated responses
 * @param pollInterval the minimum time between two queries for a service
 */
record DnsUrl(RegistryUrl url, @Nullable String domain, int port, boolean isTcp, Duration pollInterval) {
    static final RegistryUrl.Form FORM =
            new RegistryUrl.Form("DNS", "dns", 53, 53, Set.of("domain", "poll", "port", "transport"), false);

    private static final String SERVICE_PLACEHOLDER = "*";

    /**
     * Parses a DNS URL.
     *
     * @throws IllegalArgumentException if the URL is invalid
     */
    static DnsUrl of(URI uri) {
        RegistryUrl url = RegistryUrl.parse(uri, FORM);
        if (!url.base().getPath().equals("/")) {
            throw new IllegalArgumentException(
                    "registry: a DNS URL must not have a path. Next: set the domain with ?domain=example.com.");
        }
        return new DnsUrl(
                url,
                url.parameter("domain"),
                url.number("port", 0, 65_535),
                "tcp".equals(url.parameter("transport", "udp|tcp", "udp or tcp")),
                url.duration("poll", Duration.ofSeconds(5), Duration.ofSeconds(1), Duration.ofHours(1)));
    }

    boolean usesSystemServers() {
        return !url.hasHost();
    }

    /** Resolves and returns the address of the name server in the URL. */
    InetSocketAddress server() {
        return new InetSocketAddress(url.host(), url.port());
    }

    /** Returns whether service names are completed with the system's search path. */
    boolean hasSearchPath() {
        return usesSystemServers() && domain == null;
    }

    String nameOf(String service) {
        if (domain == null) {
            return service;
        }
        String pattern = domain.contains(SERVICE_PLACEHOLDER) ? domain : SERVICE_PLACEHOLDER + "." + domain;
        return pattern.replace(SERVICE_PLACEHOLDER, service);
    }

    /** Returns the address and the domain, if set. URLs with different domains identify different registries. */
    @Override
    public String toString() {
        return domain == null ? url.toString() : url + "?domain=" + domain;
    }
}
