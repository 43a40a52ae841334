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
    private final Map<Name, List<InetAddress>> last = new RecentlyUsed<>();

    CompletableFuture<DnsAnswer> ask(NameServers.LookupQueries queries, Name host) {
        return queries.ask(host, Type.A)
                .thenCompose(four -> four.records().isEmpty()
                        ? queries.ask(host, Type.AAAA)
                        : CompletableFuture.completedFuture(four));
    }

    /**
     * Returns the addresses of {@code host}, which may be empty. The future fails if the lookup fails and no addresses
     * are cached.
     */
    CompletableFuture<List<InetAddress>> of(NameServers.LookupQueries queries, Name host) {
        return ask(queries, host).handle((answer, failure) -> {
            synchronized (last) {
                if (failure == null) {
                    last.put(host, answer.addresses());
                }
                List<InetAddress> known = last.get(host);
                if (known == null) {
                    throw new CompletionException(failure);
                }
                return known;
            }
        });
    }
}
