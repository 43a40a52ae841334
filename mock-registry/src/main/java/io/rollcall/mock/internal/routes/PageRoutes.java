package io.rollcall.mock.internal.routes;

import io.rollcall.mock.fault.Fault;
import io.rollcall.mock.fault.FaultBuilder;
import io.rollcall.mock.fault.FaultEffect;
import io.rollcall.mock.fault.FaultSchedule;
import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.internal.check.RegistryJson;
import io.rollcall.mock.internal.fault.FaultPlan;
import io.rollcall.mock.internal.http.JsonBody;
import io.rollcall.mock.internal.http.JsonWriter;
import io.rollcall.mock.internal.http.MethodRouter;
import io.rollcall.mock.internal.http.ProblemDetail;
import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.rollcall.mock.internal.http.ProblemException;
import io.rollcall.mock.internal.http.RequestParameters;
import io.rollcall.mock.internal.http.Responder;
import io.rollcall.mock.internal.journal.RequestJournal;
import io.rollcall.mock.internal.push.UnsentBytes;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.LeaseConfig;
import io.rollcall.mock.request.Operation;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.PathTemplateHandler;
import io.undertow.server.handlers.sse.ServerSentEventConnection;
import io.undertow.server.handlers.sse.ServerSentEventHandler;
import io.undertow.util.Headers;
import io.undertow.util.Methods;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Serves the web UI's private endpoints, which stream the state, inject faults, and drain or expire instances. These
 * endpoints are not part of the public contract.
 *
 * <p>Commands use PUT and DELETE. Browsers send these methods cross-origin only after a successful CORS preflight, and
 * the registry rejects every preflight.
 *
 * <p><b>Concurrency.</b> Thread-safe. This object's monitor guards the numbers that identify faults in the web UI.
 */
final class PageRoutes {
    /** The path of the web UI's event stream. */
    static final String STATE_PATH = "/page/state";

    private static final int MAX_OPEN_PAGES = 16;

    private final InstanceStore store;
    private final OperatorDrains drains;
    private final LeaseConfig leases;
    private final JsonWriter writer;
    private final Responder responder;
    private final JsonBody body;
    private final FaultPlan faults;
    private final RequestJournal journal;
    private final UnsentBytes unsentBytes;
    private final boolean controlsEnabled;
    private final Set<ServerSentEventConnection> connections = ConcurrentHashMap.newKeySet();
    private final Map<Fault, Integer> faultNumbers = new WeakHashMap<>();
    private int lastFaultNumber;

    /** @param controlsEnabled whether the web UI may modify the registry and read the request journal */
    PageRoutes(
            InstanceStore store,
            OperatorDrains drains,
            LeaseConfig leases,
            JsonWriter writer,
            Responder responder,
            JsonBody body,
            FaultPlan faults,
            RequestJournal journal,
            UnsentBytes unsentBytes,
            boolean controlsEnabled) {
        this.store = store;
        this.drains = drains;
        this.leases = leases;
        this.writer = writer;
        this.responder = responder;
        this.body = body;
        this.faults = faults;
        this.journal = journal;
        this.unsentBytes = unsentBytes;
        this.controlsEnabled = controlsEnabled;
    }

    void addTo(PathTemplateHandler routes) {
        String instance = "/page/services/{service}/instances/{id}";
        routes.add(STATE_PATH, MethodRouter.only(Methods.GET, this::streamState))
                .add("/page/faults", MethodRouter.only(Methods.PUT, requireControls(this::injectFault)))
                .add("/page/faults/{number}", MethodRouter.only(Methods.DELETE, requireControls(this::clearFault)))
                .add(
                        instance + "/drain",
                        MethodRouter.only(
                                Methods.PUT,
                                requireControls(changeHandler((service, id) -> drains.setDraining(service, id, true)))))
                .add(
                        instance + "/resume",
                        MethodRouter.only(
                                Methods.PUT,
                                requireControls(
                                        changeHandler((service, id) -> drains.setDraining(service, id, false)))))
                .add(
                        instance + "/expire",
                        MethodRouter.only(Methods.PUT, requireControls(changeHandler(store::expire))));
    }

    void closeStreams() {
        connections.forEach(ServerSentEventConnection::shutdown);
    }

    private HttpHandler requireControls(HttpHandler handler) {
        return exchange -> {
            if (!controlsEnabled) {
                throw new ProblemException(
                        Kind.UNKNOWN_PATH,
                        "path: the web UI of this registry is read-only",
                        "Start the registry on 127.0.0.1, with webUiControls(true).");
            }
            handler.handleRequest(exchange);
        };
    }

    private void streamState(HttpServerExchange exchange) throws Exception {
        if (connections.size() >= MAX_OPEN_PAGES) {
            throw new ProblemException(
                    Kind.TOO_MANY_SUBSCRIBERS,
                    "pages: " + MAX_OPEN_PAGES + " are open (expected: at most " + MAX_OPEN_PAGES + ")",
                    "Close the web UI in another browser tab.");
        }
        String query = Objects.requireNonNullElse(RequestParameters.query(exchange, "find"), "");
        int page = parsePageNumber(RequestParameters.query(exchange, "page"));
        exchange.getResponseHeaders().put(Headers.CACHE_CONTROL, "no-store");
        new ServerSentEventHandler((connection, lastEventId) -> {
                    connections.add(connection);
                    connection.addCloseTask(connections::remove);
                    new PageFeed(
                                    store,
                                    writer,
                                    this::registry,
                                    connection,
                                    exchange.getIoThread(),
                                    unsentBytes,
                                    query,
                                    page)
                            .start();
                })
                .handleRequest(exchange);
    }

    /** Parses a page number of up to six digits. Returns 0 for any other input. */
    private static int parsePageNumber(@Nullable String text) {
        return text != null && text.matches("[0-9]{1,6}") ? Integer.parseInt(text) : 0;
    }

    private PageState.Registry registry() {
        return new PageState.Registry(
                writer.incarnation(),
                leases.ttl().toMillis(),
                leases.heartbeat().toMillis(),
                controlsEnabled,
                store.preservedServices(),
                store.activity().start(),
                store.activity().events(),
                drains.all(),
                controlsEnabled ? activeFaults() : List.of(),
                controlsEnabled
                        ? journal.listed().stream().map(PageState.Request::of).toList()
                        : List.of());
    }

    private synchronized List<PageState.ListedFault> activeFaults() {
        List<PageState.ListedFault> activeFaults = new ArrayList<>();
        for (Fault fault : faults.clearable()) {
            int number = faultNumbers.computeIfAbsent(fault, ignored -> ++lastFaultNumber);
            activeFaults.add(new PageState.ListedFault(number, fault.description(), fault.hits()));
        }
        return activeFaults;
    }

    /**
     * The fault form of the web UI.
     *
     * @param operation the affected operation, or null for all operations
     * @param service the affected service, or empty for all services
     * @param status the response status for {@code RESPOND}
     * @param delayMillis the delay before the effect
     * @param times the number of affected requests, or 0 to use {@code seconds}
     * @param seconds the duration of the fault, or 0 to keep the fault until it is cleared
     */
    record FaultForm(
            @Nullable Operation operation,
            @Nullable String service,
            FaultEffect.Kind effect,
            int status,
            long delayMillis,
            int times,
            long seconds) {
        private void injectFault(FaultPlan faults) {
            FaultBuilder operationBuilder = operation == null ? faults.on() : faults.on(operation);
            FaultBuilder builder = service == null || service.isBlank()
                    ? operationBuilder
                    : operationBuilder.service(requireMatchable(service.strip()));
            Duration delay = Duration.ofMillis(delayMillis);
            FaultSchedule schedule = (effect == FaultEffect.Kind.RESPOND
                            ? builder.respond(status)
                            : builder.effect(effect))
                    .after(delay);
            if (times > 0) {
                schedule.times(times);
            } else if (seconds > 0) {
                schedule.lasting(Duration.ofSeconds(seconds));
            } else {
                schedule.untilCleared();
            }
        }

        /** Rejects a service that no request can name, because the fault would never fire. */
        private String requireMatchable(String name) {
            InstanceValidator.service("service", name);
            if (operation == Operation.SERVICES) {
                throw new ProblemException(
                        Kind.INVALID_VALUE,
                        "service: " + name
                                + " (expected: none, because a request for the list of services names no service)",
                        "Leave the service empty, or choose other requests.");
            }
            return name;
        }
    }

    private void injectFault(HttpServerExchange exchange) throws Exception {
        body.receive(exchange, (completeExchange, bytes) -> {
            try {
                RegistryJson.MAPPER.readValue(bytes, FaultForm.class).injectFault(faults);
            } catch (JacksonException | IllegalArgumentException | NullPointerException e) {
                throw new ProblemException(
                        Kind.INVALID_VALUE,
                        ProblemDetail.displayText(String.valueOf(e.getMessage())),
                        "Choose another effect, or another operation.");
            }
            responder.sendEmpty(completeExchange, 204);
        });
    }

    private void clearFault(HttpServerExchange exchange) {
        String number = RequestParameters.parameter(exchange, "number");
        synchronized (this) {
            faultNumbers.forEach((fault, faultNumber) -> {
                if (faultNumber.toString().equals(number)) {
                    fault.clear();
                }
            });
        }
        responder.sendEmpty(exchange, 204);
    }

    private interface Change {
        boolean apply(String service, String id);
    }

    private HttpHandler changeHandler(Change change) {
        return exchange -> {
            String service = RequestParameters.service(exchange);
            String id = RequestParameters.instanceId(exchange);
            if (change.apply(service, id)) {
                responder.sendEmpty(exchange, 204);
                return;
            }
            boolean isListed = store.find(service, id).isPresent();
            throw new ProblemException(
                    Kind.UNKNOWN_INSTANCE,
                    "instance: " + id + " of " + service + " is not registered here",
                    isListed ? "Change it in its own registry." : "The instance has already left.");
        };
    }
}
