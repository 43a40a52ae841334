package io.rollcall.dns;

import io.rollcall.registry.RegistryException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/**
 * Resolves the endpoints of a service from SRV records. If there are no SRV records and a port is configured, address
 * records are used instead. This class is thread-safe.
 */
final class ServiceLookup {
    /** The maximum number of concurrent host lookups. */
    private static final int MAX_CONCURRENT_LOOKUPS = 50;

    private final NameServers servers;
    private final HostAddresses hosts = new HostAddresses();
    private final int port;

    /**
     * Creates a resolver.
     *
     * @param port the port for addresses without an SRV record, or 0 to ignore such addresses
     */
    ServiceLookup(NameServers servers, int port) {
        this.servers = servers;
        this.port = port;
    }

    /**
     * The result of a lookup.
     *
     * @param ttl the time to live in seconds
     */
    record Found(List<Endpoint> endpoints, long ttl) {
        boolean hasAddress() {
            return endpoints.stream().anyMatch(endpoint -> endpoint.address() != null);
        }
    }

    /** Looks up {@code service}. The result has no endpoints if the service does not exist. */
    CompletableFuture<Found> find(String service) {
        try {
            return first(servers.locate(), servers.namesOf(service).iterator());
        } catch (RegistryException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Tries the names of the search path in order, and stops at the first name that has endpoints. */
    private CompletableFuture<Found> first(NameServers.LookupQueries queries, Iterator<Name> names) {
        CompletableFuture<Found> result = at(queries, names.next());
        if (!names.hasNext()) {
            return result;
        }
        return result.handle((found, failure) -> {
                    if (failure != null) {
                        // The lookup of this name failed, so try the remaining names of the search path. If none of
                        // them has an address, report the failure. An empty result could be wrong, because the service
                        // may exist under the failed name.
                        return first(queries, names)
                                .thenCompose(later ->
                                        later.hasAddress() ? CompletableFuture.completedFuture(later) : result);
                    }
                    return found.endpoints.isEmpty() ? first(queries, names) : result;
                })
                .thenCompose(next -> next);
    }

    private CompletableFuture<Found> at(NameServers.LookupQueries queries, Name name) {
        return queries.ask(name, Type.SRV)
                .thenCompose(srv ->
                        srv.records().isEmpty() && port > 0 ? addressesOf(queries, name) : targetsOf(queries, srv));
    }

    private CompletableFuture<Found> addressesOf(NameServers.LookupQueries queries, Name name) {
        return hosts.ask(queries, name)
                .thenApply(answer -> new Found(
                        answer.addresses().stream()
                                .map(address -> Endpoint.of(text(name), address, port))
                                .toList(),
                        answer.ttl()));
    }

    private CompletableFuture<Found> targetsOf(NameServers.LookupQueries queries, DnsAnswer srv) {
        List<SRVRecord> records = new ArrayList<>();
        for (Record record : srv.records()) {
            // An SRV target of "." means that the service is not available (RFC 2782).
            if (record instanceof SRVRecord target && !target.getTarget().equals(Name.root)) {
                records.add(target);
            }
        }
        Map<Name, List<InetAddress>> known = new ConcurrentHashMap<>(srv.added());
        List<Name> unknown = records.stream()
                .map(SRVRecord::getTarget)
                .filter(target -> !known.containsKey(target))
                .distinct()
                .toList();
        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> complete = CompletableFuture.completedFuture(null);
        for (int from = 0; from < unknown.size(); from += MAX_CONCURRENT_LOOKUPS) {
            List<Name> some = unknown.subList(from, Math.min(unknown.size(), from + MAX_CONCURRENT_LOOKUPS));
            complete = complete.thenCompose(before -> CompletableFuture.allOf(some.stream()
                    .map(host -> hosts.of(queries, host)
                            .thenAccept(addresses -> known.put(host, addresses))
                            .exceptionally(failure -> {
                                failures.add(failure);
                                return null;
                            }))
                    .toArray(CompletableFuture[]::new)));
        }
        return complete.thenApply(all -> {
            // A failed lookup of one host does not affect the other hosts.
            Found found = new Found(endpoints(records, known), srv.ttl());
            if (!found.hasAddress() && !failures.isEmpty()) {
                throw new CompletionException(failures.element());
            }
            return found;
        });
    }

    private static List<Endpoint> endpoints(List<SRVRecord> records, Map<Name, List<InetAddress>> addresses) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (SRVRecord srv : records) {
            String target = text(srv.getTarget());
            List<InetAddress> known = addresses.getOrDefault(srv.getTarget(), List.of());
            if (known.isEmpty()) {
                endpoints.add(new Endpoint(target, null, srv.getPort(), srv.getPriority(), srv.getWeight()));
            }
            known.forEach(address ->
                    endpoints.add(new Endpoint(target, address, srv.getPort(), srv.getPriority(), srv.getWeight())));
        }
        return endpoints;
    }

    private static String text(Name name) {
        return name.toString(true);
    }
}
