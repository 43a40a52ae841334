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

/** Finds the endpoints of a service: by SRV records, or else by addresses if their port is known. Threadsafe. */
final class ServiceLookup {
    /** The number of hosts that are looked up at the same time. */
    private static final int AT_ONCE = 50;

    private final NameServers servers;
    private final HostAddresses hosts = new HostAddresses();
    private final int port;

    /** @param port the port of addresses without an SRV record; 0 to ignore them */
    ServiceLookup(NameServers servers, int port) {
        this.servers = servers;
        this.port = port;
    }

    /**
     * The result of a look-up.
     *
     * @param ttl in seconds
     */
    record Found(List<Endpoint> endpoints, long ttl) {
        boolean hasAddress() {
            return endpoints.stream().anyMatch(endpoint -> endpoint.address() != null);
        }
    }

    /** Looks {@code service} up; a service that does not exist has no endpoints. */
    CompletableFuture<Found> find(String service) {
        try {
            return first(servers.locate(), servers.namesOf(service).iterator());
        } catch (RegistryException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Tries each name of the search path until one has endpoints. */
    private CompletableFuture<Found> first(NameServers.Questions questions, Iterator<Name> names) {
        CompletableFuture<Found> result = at(questions, names.next());
        if (!names.hasNext()) {
            return result;
        }
        return result.handle((found, failure) -> {
                    if (failure != null) {
                        // The service may exist under the name that failed, so an empty result would be a guess.
                        return first(questions, names)
                                .thenCompose(later ->
                                        later.hasAddress() ? CompletableFuture.completedFuture(later) : result);
                    }
                    return found.endpoints.isEmpty() ? first(questions, names) : result;
                })
                .thenCompose(next -> next);
    }

    private CompletableFuture<Found> at(NameServers.Questions questions, Name name) {
        return questions
                .ask(name, Type.SRV)
                .thenCompose(srv ->
                        srv.records().isEmpty() && port > 0 ? addressesOf(questions, name) : targetsOf(questions, srv));
    }

    private CompletableFuture<Found> addressesOf(NameServers.Questions questions, Name name) {
        return hosts.ask(questions, name)
                .thenApply(answer -> new Found(
                        answer.addresses().stream()
                                .map(address -> Endpoint.of(text(name), address, port))
                                .toList(),
                        answer.ttl()));
    }

    private CompletableFuture<Found> targetsOf(NameServers.Questions questions, DnsAnswer srv) {
        List<SRVRecord> records = new ArrayList<>();
        for (Record record : srv.records()) {
            // The root as a target means that the service does not exist.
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
        for (int from = 0; from < unknown.size(); from += AT_ONCE) {
            List<Name> some = unknown.subList(from, Math.min(unknown.size(), from + AT_ONCE));
            complete = complete.thenCompose(before -> CompletableFuture.allOf(some.stream()
                    .map(host -> hosts.of(questions, host)
                            .thenAccept(addresses -> known.put(host, addresses))
                            .exceptionally(failure -> {
                                failures.add(failure);
                                return null;
                            }))
                    .toArray(CompletableFuture[]::new)));
        }
        return complete.thenApply(all -> {
            // If one host cannot be looked up, the others are not affected.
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
