package io.rollcall.dns;

import io.rollcall.registry.internal.view.RecentlyUsed;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/**
 * Resolves host names. IPv6 addresses are used only if a host has no IPv4 address, so a dual-stack host is not listed
 * twice. If the name server does not respond, the last known addresses are used (RFC 8767).
 *
 * <p>This class is thread-safe. It caches up to 10,000 hosts.
 */
final class HostAddresses {
    private final Map<Name, List<InetAddress>> cache = new RecentlyUsed<>();

    CompletableFuture<DnsAnswer> query(NameServers.LookupQueries queries, Name host) {
        return queries.query(host, Type.A)
                .thenCompose(ipv4Response -> ipv4Response.records().isEmpty()
                        ? queries.query(host, Type.AAAA)
                        : CompletableFuture.completedFuture(ipv4Response));
    }

    /**
     * Returns the addresses of {@code host}, which may be empty. The future fails if the lookup fails and no addresses
     * are cached.
     */
    CompletableFuture<List<InetAddress>> resolve(NameServers.LookupQueries queries, Name host) {
        return query(queries, host).handle((response, failure) -> {
            synchronized (cache) {
                if (failure == null) {
                    cache.put(host, response.addresses());
                }
                List<InetAddress> addresses = cache.get(host);
                if (addresses == null) {
                    throw new CompletionException(failure);
                }
                return addresses;
            }
        });
    }
}
