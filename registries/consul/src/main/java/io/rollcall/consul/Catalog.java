package io.rollcall.consul;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.internal.view.Incarnations;
import io.rollcall.registry.support.RefusedEntries;
import io.rollcall.registry.support.RegistryFailures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * The URLs of queries to Consul's catalog, and the meaning of their responses. An entry that is not a valid instance is
 * left out and reported, and logged once for each kind of fault. Threadsafe.
 */
final class Catalog {
    private final ConsulUrl url;
    private final RegistryFailures failures;
    private final RefusedEntries refusedEntries;
    private final Incarnations incarnations = new Incarnations();

    /** @param refusedEntries receives the number of illegal entries of each list that has some */
    Catalog(ConsulUrl url, RegistryFailures failures, ObjIntConsumer<String> refusedEntries) {
        this.url = url;
        this.failures = failures;
        this.refusedEntries = new RefusedEntries(url.toString(), refusedEntries);
    }

    /**
     * A query for a service. It is created before it is sent, because its response is interpreted relative to the index
     * known at that time.
     *
     * @param index the known index; the query waits for another one; 0 for the current list
     * @param before the known incarnation and index
     */
    record Query(String service, long index, boolean consistent, Incarnations.Mark before) {}

    /** A query for the current list. */
    Query query(String service, @Nullable ServiceView known) {
        return new Query(service, 0, false, incarnations.of(service, known));
    }

    /** A blocking query for the list once its index is no longer {@code index}. */
    Query queryAfter(String service, long index) {
        return new Query(service, index, false, incarnations.of(service));
    }

    /** A query that settles whether an index has really fallen. */
    Query consistentQuery(String service) {
        return new Query(service, 0, true, incarnations.of(service));
    }

    /** @param wait how long the agent may block */
    HttpUrl urlOf(Query query, Duration wait) {
        HttpUrl.Builder to = url.path("v1", "health", "service", query.service);
        addReadOptions(to, query.consistent);
        url.queryTags().forEach(tag -> to.addQueryParameter("tag", tag));
        if (query.index > 0) {
            to.addQueryParameter("index", Long.toString(query.index));
            to.addQueryParameter("wait", wait.toMillis() + "ms");
        }
        return to.build();
    }

    HttpUrl urlOfNames() {
        HttpUrl.Builder to = url.path("v1", "catalog", "services");
        addReadOptions(to, false);
        return to.build();
    }

    private void addReadOptions(HttpUrl.Builder to, boolean consistently) {
        if (!url.datacenter().isEmpty()) {
            to.addQueryParameter("dc", url.datacenter());
        }
        ConsulUrl.Consistency consistency = consistently ? ConsulUrl.Consistency.CONSISTENT : url.consistency();
        if (consistency != ConsulUrl.Consistency.DEFAULT) {
            to.addQueryParameter(consistency.name().toLowerCase(Locale.ROOT), null);
        }
    }

    /**
     * The service as in {@code response}, or empty if a {@link #consistentQuery} has to be sent.
     *
     * @throws RegistryException if the list is empty because the token may not read it
     */
    Optional<ServiceView> view(String operation, Query query, AgentResponse response) throws UnreadableException {
        long index = response.listIndex();
        ServiceView listed = listed(query.service, response);
        if (listed.instances().isEmpty() && response.filtered()) {
            throw hidden(operation);
        }
        String incarnation = incarnations.incarnation(query.service, index, query.before, query.consistent);
        return incarnation == null
                ? Optional.empty()
                : Optional.of(listed.toBuilder()
                        .incarnation(incarnation)
                        .revision(index)
                        .build());
    }

    /** The instances in {@code response}, as {@code /v1/health/service} lists them, whatever its index. */
    ServiceView listed(String service, AgentResponse response) throws UnreadableException {
        RefusedEntries.Entries<CatalogEntry> read = refusedEntries.read(
                service,
                Json.array(response.body()),
                entry -> CatalogEntry.read(service, entry),
                CatalogEntry::consulId);
        // If all foreign instances have Consul's default, no weight was chosen: they have the weight of any other.
        boolean weighted = read.legal().stream().anyMatch(entry -> entry.isForeign() && entry.foreignWeight() != 1);
        Map<String, CatalogEntry> byId = new LinkedHashMap<>();
        read.legal().forEach(entry -> byId.merge(entry.instance().id(), entry, CatalogEntry.PREFERRED));
        // Discovery decides what older entries at the same address mean, so they are not merged here.
        List<CatalogEntry> replicas = read.legal().stream()
                .filter(entry -> !entry.suspect()
                        && entry.mayBeReplicaOf(
                                byId.getOrDefault(entry.instance().id(), entry)))
                .map(CatalogEntry::withDistinctId)
                .toList();
        replicas.forEach(entry -> byId.merge(entry.instance().id(), entry, CatalogEntry.PREFERRED));
        return ServiceView.builder(service)
                .instances(byId.values().stream()
                        .map(entry -> entry.weighted(weighted))
                        .toList())
                .suspects(byId.values().stream()
                        .filter(CatalogEntry::suspect)
                        .map(entry -> entry.instance().id())
                        .collect(Collectors.toSet()))
                .refused(read.refused())
                .build();
    }

    /**
     * The names of all services.
     *
     * @throws RegistryException if there are none because the token may not read them
     */
    List<String> names(String operation, AgentResponse response) throws UnreadableException {
        response.listIndex(); // Any object would be a list of names.
        List<String> names =
                refusedEntries.legalNames(Json.object(response.body()).propertyNames());
        if (names.isEmpty() && response.filtered()) {
            throw hidden(operation);
        }
        return names;
    }

    private RegistryException hidden(String operation) {
        return failures.failed(Kind.UNAUTHORIZED, operation, "the token may not read its entries");
    }
}
