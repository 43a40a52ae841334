package io.rollcall.mock.internal.routes;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.internal.http.Compression;
import io.rollcall.mock.internal.http.JsonWriter;
import io.rollcall.mock.internal.http.RequestInterceptor;
import io.rollcall.mock.internal.http.RequestParameters;
import io.rollcall.mock.internal.http.Responder;
import io.rollcall.mock.internal.store.LeaseConfig;
import io.rollcall.mock.internal.store.LeaseInfo;
import io.rollcall.mock.internal.store.Snapshot;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.ETag;
import io.undertow.util.ETagUtils;
import io.undertow.util.Headers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Serves the endpoints that list services, instances and leases. Immutable. */
record ServiceRoutes(LeaseConfig leaseConfig, JsonWriter writer, Responder responder, RequestInterceptor interceptor) {
    /**
     * Instance lists are compressed only if they have at least this many instances. Shorter lists fit into one packet
     * uncompressed.
     */
    private static final int MIN_GZIP_INSTANCES = 5;

    void listServices(HttpServerExchange exchange) throws Exception {
        interceptor.handle(exchange, List.of(), "", store -> {
            long revision = store.revision();
            responder.sendJson(exchange, 200, writer.services(revision, store.services()));
        });
    }

    void listInstances(HttpServerExchange exchange) throws Exception {
        InstanceFilter filter = InstanceFilter.of(exchange.getQueryParameters());
        String service = RequestParameters.service(exchange);
        interceptor.handle(exchange, List.of(service), "", store -> {
            Snapshot snapshot = store.snapshot(service);
            boolean isCompressed = filter.matchesAll()
                    && snapshot.instances().size() >= MIN_GZIP_INSTANCES
                    && Compression.isAccepted(exchange);
            ETag tag =
                    new ETag(false, writer.incarnation() + "-" + snapshot.revision() + (isCompressed ? "-gzip" : ""));
            exchange.getResponseHeaders().put(Headers.ETAG, tag.toString());
            exchange.getResponseHeaders().put(Headers.CACHE_CONTROL, "no-cache");
            if (store.altersLists() || ETagUtils.handleIfNoneMatch(exchange, tag, false)) {
                respond(exchange, snapshot, filter, isCompressed);
            } else {
                responder.sendEmpty(exchange, 304);
            }
        });
    }

    /**
     * Lists the leases of the requested services. Lease times change with every heartbeat. If they were part of the
     * instance list, every heartbeat would invalidate the clients' cached lists.
     */
    void listLeases(HttpServerExchange exchange) throws Exception {
        List<String> services = EventRoutes.services(exchange);
        interceptor.handle(exchange, services, "", store -> {
            Map<String, List<LeaseInfo>> leases = new LinkedHashMap<>();
            services.forEach(service -> leases.put(service, store.leases(service)));
            exchange.getResponseHeaders().put(Headers.CACHE_CONTROL, "no-store");
            responder.sendJson(exchange, 200, writer.leases(leases, leaseConfig));
        });
    }

    /**
     * An unfiltered instance list is serialized once and shared by all clients. A filtered list is serialized for each
     * request.
     */
    private void respond(HttpServerExchange exchange, Snapshot snapshot, InstanceFilter filter, boolean isCompressed) {
        if (isCompressed) {
            responder.sendJson(exchange, snapshot.rendered().gzipList(), snapshot.size(), () -> {
                Compression.setGzipEncoding(exchange);
                return writer.gzip(snapshot);
            });
        } else if (filter.matchesAll()) {
            responder.sendJson(exchange, snapshot.rendered().event(), snapshot.size(), () -> writer.snapshot(snapshot));
        } else {
            List<RegisteredInstance> matches =
                    snapshot.instances().stream().filter(filter).toList();
            responder.sendJson(exchange, 200, writer.instances(snapshot, matches));
        }
    }
}
