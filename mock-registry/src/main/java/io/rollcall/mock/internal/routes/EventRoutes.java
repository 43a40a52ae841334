package io.rollcall.mock.internal.routes;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.http.Compression;
import io.rollcall.mock.internal.http.JsonWriter;
import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.rollcall.mock.internal.http.ProblemException;
import io.rollcall.mock.internal.http.RequestInterceptor;
import io.rollcall.mock.internal.http.RequestParameters;
import io.rollcall.mock.internal.push.PushHub;
import io.rollcall.mock.internal.push.Subscriber;
import io.rollcall.mock.internal.push.UnsentBytes;
import io.rollcall.mock.internal.server.ConnectionGate;
import io.rollcall.mock.internal.server.RequestLimits;
import io.rollcall.mock.internal.store.InstanceQueries;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves the endpoint that opens event streams. Immutable. */
record EventRoutes(
        InstanceQueries store,
        PushHub hub,
        JsonWriter writer,
        ConnectionGate gate,
        UnsentBytes unsentBytes,
        RegistryClock clock,
        Duration stallTimeout,
        RequestInterceptor interceptor) {
    static final String PATH = "/services/events";
    /**
     * The header that identifies one run of the registry, from start to stop. A client can compare two revision numbers
     * only if both come from the same run.
     */
    static final HttpString INCARNATION = new HttpString("X-Rollcall-Incarnation");

    private static final HttpString LAST_EVENT_ID = new HttpString("Last-Event-ID");
    private static final long NO_REVISION = -1;

    void subscribe(HttpServerExchange exchange) throws Exception {
        List<String> services = services(exchange);
        long lastRevision = resumeRevision(exchange);
        boolean withChanges = "true".equals(RequestParameters.query(exchange, "changes"));
        interceptor.handle(exchange, services, "", access -> openStream(exchange, services, lastRevision, withChanges));
    }

    private void openStream(
            HttpServerExchange exchange, List<String> services, long lastRevision, boolean withChanges) {
        long memory = PushHub.estimateMemory(services, gate.requestBytes(exchange));
        PushHub.Reservation reservation = hub.reserve(memory);
        if (reservation == PushHub.Reservation.TOO_LARGE) {
            throw new ProblemException(
                    Kind.TOO_MANY_SUBSCRIPTIONS,
                    "service",
                    "there is no memory for another " + services.size(),
                    "at most " + hub.maxBytes() + " bytes for all subscriptions",
                    "Subscribe to fewer services, or try again later.");
        }
        if (reservation == PushHub.Reservation.TOO_MANY) {
            throw new ProblemException(
                    Kind.TOO_MANY_SUBSCRIBERS,
                    "subscribers",
                    hub.maxSubscribers() + " are connected",
                    "at most " + hub.maxSubscribers(),
                    "Poll the instances with If-None-Match, or try again later.");
        }
        // Free the query parameters now, because the stream may stay open for days.
        exchange.getQueryParameters().clear();
        exchange.setQueryString("");
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, "text/event-stream");
        exchange.getResponseHeaders().put(Headers.CACHE_CONTROL, "no-store");
        // Without this header, nginx delays events until its buffer is full.
        exchange.getResponseHeaders().put(HttpString.tryFromString("X-Accel-Buffering"), "no");
        boolean isCompressed = Compression.isAccepted(exchange);
        if (isCompressed) {
            Compression.setGzipEncoding(exchange);
        }
        // Create the subscriber in a separate task. Undertow still controls the exchange until this handler returns.
        exchange.dispatch(
                exchange.getIoThread(),
                () -> hub.add(new Subscriber(
                        exchange,
                        services,
                        memory,
                        lastRevision,
                        withChanges,
                        store,
                        writer::event,
                        isCompressed,
                        unsentBytes,
                        clock,
                        stallTimeout)));
    }

    /** Returns the distinct services named in the query. */
    static List<String> services(HttpServerExchange exchange) {
        Collection<String> names = exchange.getQueryParameters().getOrDefault("service", new ArrayDeque<>());
        List<String> services = names.stream().distinct().toList();
        if (services.isEmpty() || services.size() > RequestLimits.MAX_SERVICES) {
            throw RejectedRequestException.invalid(
                    "service",
                    services.size() + " parameters",
                    "1 to " + RequestLimits.MAX_SERVICES + " service parameters");
        }
        services.forEach(name -> InstanceValidator.service("service", name));
        return services;
    }

    /**
     * Returns the revision from which the event stream resumes. Returns -1 if the registry has restarted since the
     * client received its last revision. A client may omit the header that identifies the registry's run. In that case,
     * this method accepts any revision up to the current revision.
     */
    private long resumeRevision(HttpServerExchange exchange) {
        Long lastEventId = parseLastEventId(exchange.getRequestHeaders().getFirst(LAST_EVENT_ID));
        String clientIncarnation = exchange.getRequestHeaders().getFirst(INCARNATION);
        boolean sameIncarnation = clientIncarnation == null || clientIncarnation.equals(writer.incarnation());
        return lastEventId != null && sameIncarnation && lastEventId <= store.revision() ? lastEventId : NO_REVISION;
    }

    private static @Nullable Long parseLastEventId(@Nullable String header) {
        if (header == null || header.isEmpty()) {
            return null;
        }
        try {
            return InstanceValidator.notNegative("Last-Event-ID", Long.parseLong(header));
        } catch (NumberFormatException e) {
            throw RejectedRequestException.invalid("Last-Event-ID", header, "a revision");
        }
    }
}
