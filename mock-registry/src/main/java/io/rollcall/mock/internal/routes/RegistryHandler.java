package io.rollcall.mock.internal.routes;

import static io.rollcall.mock.internal.http.RequestInterceptor.operation;
import static io.rollcall.mock.request.Operation.DEREGISTER;
import static io.rollcall.mock.request.Operation.EVENTS;
import static io.rollcall.mock.request.Operation.HEARTBEAT;
import static io.rollcall.mock.request.Operation.INSTANCES;
import static io.rollcall.mock.request.Operation.LEASES;
import static io.rollcall.mock.request.Operation.REGISTER;
import static io.rollcall.mock.request.Operation.SERVICES;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.internal.dialect.Dialect;
import io.rollcall.mock.internal.fault.FaultPlan;
import io.rollcall.mock.internal.http.CrossOriginCheck;
import io.rollcall.mock.internal.http.ErrorHandler;
import io.rollcall.mock.internal.http.HeartbeatGroups;
import io.rollcall.mock.internal.http.HostPolicy;
import io.rollcall.mock.internal.http.JsonBody;
import io.rollcall.mock.internal.http.JsonWriter;
import io.rollcall.mock.internal.http.MethodRouter;
import io.rollcall.mock.internal.http.ProblemDetail;
import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.rollcall.mock.internal.http.ProblemException;
import io.rollcall.mock.internal.http.RequestFraming;
import io.rollcall.mock.internal.http.RequestInterceptor;
import io.rollcall.mock.internal.http.Responder;
import io.rollcall.mock.internal.http.TokenPolicy;
import io.rollcall.mock.internal.journal.RequestJournal;
import io.rollcall.mock.internal.push.PushHub;
import io.rollcall.mock.internal.push.UnsentBytes;
import io.rollcall.mock.internal.push.WaitingQueries;
import io.rollcall.mock.internal.server.ConnectionGate;
import io.rollcall.mock.internal.server.Deadlines;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.LeaseConfig;
import io.rollcall.mock.internal.store.Snapshot;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.PathTemplateHandler;
import io.undertow.util.Methods;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The root HTTP handler, which checks each request and dispatches it to a route. The handler never blocks. */
public final class RegistryHandler implements HttpHandler {
    private static final byte[] HEALTH_BODY = "{\"status\":\"UP\"}".getBytes(StandardCharsets.US_ASCII);

    private final String incarnation;
    private final Responder responder;
    private final ErrorHandler errors;
    private final RegistryMetrics metrics;
    private final RequestInterceptor interceptor;
    private final RegistryClock clock;
    private final HostPolicy hosts;
    private final TokenPolicy tokens;
    private final ConnectionGate gate;
    private final PageRoutes pageRoutes;
    private final PathTemplateHandler routes;
    /** Each pending request holds one permit, so that the shutdown can wait by acquiring all permits. */
    private final Semaphore permits = new Semaphore(Integer.MAX_VALUE);

    private volatile boolean stopping;

    /**
     * Creates the handler for one run of the registry.
     *
     * @param incarnation the ID of this run
     * @param gate the connection limiter, which is notified when a request starts or completes
     * @param faults the injected faults
     * @param journal the journal that records API requests
     * @param dialects the emulated APIs of other registries
     * @param waitingQueries the blocking queries that are waiting for a change
     * @throws UnknownHostException if the configured host cannot be resolved
     */
    public RegistryHandler(
            String incarnation,
            RegistryConfig config,
            InstanceStore store,
            OperatorDrains drains,
            PushHub hub,
            WaitingQueries waitingQueries,
            ConnectionGate gate,
            FaultPlan faults,
            RequestJournal journal,
            List<Dialect> dialects)
            throws UnknownHostException {
        this.incarnation = incarnation;
        this.clock = config.clock;
        this.hosts = new HostPolicy(config.allowedHosts);
        this.tokens = new TokenPolicy(config.token);
        LeaseConfig leases = config.leases();
        JsonWriter writer = new JsonWriter(incarnation);
        Deadlines deadlines = new Deadlines(config.requestTimeout);
        UnsentBytes unsentBytes = new UnsentBytes(clock, config.unsentBytes);
        this.gate = gate;
        this.responder = new Responder(writer, deadlines, unsentBytes, gate);
        this.errors = new ErrorHandler(responder);
        this.metrics = new RegistryMetrics(store, hub, gate, unsentBytes);
        this.interceptor = new RequestInterceptor(faults, journal, errors, responder, store, config.source);
        JsonBody body = new JsonBody(errors, gate, deadlines);
        InstanceRoutes instances =
                new InstanceRoutes(leases, writer, responder, body, metrics, interceptor, new HeartbeatGroups());
        ServiceRoutes services = new ServiceRoutes(leases, writer, responder, interceptor);
        EventRoutes events =
                new EventRoutes(store, hub, writer, gate, unsentBytes, clock, config.streamStallTimeout, interceptor);
        StaticPages staticPages = new StaticPages(responder);
        DialectRoutes dialectRoutes =
                new DialectRoutes(dialects, store, waitingQueries, gate, body, responder, errors, metrics, interceptor);
        this.pageRoutes = new PageRoutes(
                store,
                drains,
                leases,
                writer,
                responder,
                body,
                faults,
                journal,
                unsentBytes,
                config.allowsWebUiControls());
        this.routes = new PathTemplateHandler(dialectRoutes.createHandler(RegistryHandler::rejectUnknownPath), false)
                .add("/services", MethodRouter.get(operation(SERVICES, services::listServices)))
                .add("/services/register", MethodRouter.only(Methods.POST, operation(REGISTER, instances::register)))
                .add(
                        "/services/heartbeats",
                        MethodRouter.only(Methods.PUT, operation(HEARTBEAT, instances::renewBatch)))
                .add(EventRoutes.PATH, MethodRouter.only(Methods.GET, operation(EVENTS, events::subscribe)))
                .add("/services/leases", MethodRouter.get(operation(LEASES, services::listLeases)))
                .add("/services/{service}/instances", MethodRouter.get(operation(INSTANCES, services::listInstances)))
                .add(
                        "/services/{service}/instances/{id}",
                        MethodRouter.only(Methods.DELETE, operation(DEREGISTER, instances::deregister)))
                .add(
                        "/services/{service}/instances/{id}/heartbeat",
                        MethodRouter.only(Methods.PUT, operation(HEARTBEAT, instances::heartbeat)))
                .add("/healthz", MethodRouter.get(this::serveHealth))
                .add("/readyz", MethodRouter.get(this::serveHealth))
                .add("/metrics", MethodRouter.get(this::serveMetrics))
                .add("/openapi.yaml", MethodRouter.get(staticPages::serveContract))
                .add("/page/files/{name}", MethodRouter.get(staticPages::serveFile))
                .add("/", MethodRouter.get(staticPages::servePage));
        pageRoutes.addTo(routes);
    }

    /** Returns the JSON response body for a snapshot. */
    public byte[] json(Snapshot snapshot) {
        ByteBuffer json = new JsonWriter(incarnation).snapshot(snapshot);
        return Arrays.copyOfRange(json.array(), json.position(), json.limit());
    }

    /** Starts rejecting new requests with status 503. */
    public void startShutdown() {
        stopping = true;
        pageRoutes.closeStreams();
    }

    /**
     * Waits until all pending requests have completed.
     *
     * @param timeout the maximum wait time
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public void awaitResponses(Duration timeout) throws InterruptedException {
        permits.tryAcquire(Integer.MAX_VALUE, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) {
        long start = clock.nanos();
        exchange.addResponseCommitListener(interceptor::onResponseStart);
        exchange.addExchangeCompleteListener((completedExchange, next) -> {
            metrics.recordResponse(completedExchange, clock.nanos() - start);
            interceptor.onExchangeEnd(completedExchange);
            Responder.releaseReservation(completedExchange);
            clearRequest(completedExchange);
            gate.markWaiting(completedExchange);
            next.proceed();
        });
        if (gate.hasLargeHead(exchange)) {
            exchange.setPersistent(false);
        }
        if (exchange.isRequestComplete()) {
            gate.markServing(exchange);
        }
        exchange.getResponseHeaders().put(EventRoutes.INCARNATION, incarnation);
        errors.run(exchange, () -> {
            if (stopping || !permits.tryAcquire()) {
                exchange.setPersistent(false);
                throw new ProblemException(
                        Kind.STOPPING, "The registry is stopping.", "Use another registry, or try again later.");
            }
            exchange.addExchangeCompleteListener((completedExchange, next) -> {
                permits.release();
                next.proceed();
            });
            RequestFraming.check(exchange);
            hosts.check(exchange);
            CrossOriginCheck.check(exchange);
            tokens.check(exchange);
            RequestInterceptor.markRelayed(exchange);
            routes.handleRequest(exchange);
        });
    }

    /**
     * Clears the query and headers of a completed request to free memory. An open connection keeps a reference to its
     * last request until the next request arrives.
     */
    private static void clearRequest(HttpServerExchange exchange) {
        exchange.getQueryParameters().clear();
        exchange.setQueryString("");
        exchange.getRequestHeaders().clear();
    }

    private void serveHealth(HttpServerExchange exchange) {
        responder.sendBytes(exchange, 200, Responder.JSON, HEALTH_BODY);
    }

    private void serveMetrics(HttpServerExchange exchange) {
        responder.write(exchange, 200, metrics.contentType(), metrics::write);
    }

    private static void rejectUnknownPath(HttpServerExchange exchange) {
        throw new ProblemException(
                Kind.UNKNOWN_PATH,
                "path: there is nothing at " + ProblemDetail.displayText(exchange.getRequestPath()),
                "See /openapi.yaml for the paths of this registry.");
    }
}
