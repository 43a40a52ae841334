package io.rollcall.mock.internal.routes;

import io.rollcall.mock.fault.Fault;
import io.rollcall.mock.fault.FaultBuilder;
import io.rollcall.mock.fault.FaultEffect;
import io.rollcall.mock.fault.FaultSchedule;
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
import tools.jackson.databind.json.JsonMapper;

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

    private static final int MAX_PAGES = 16;
    private static final int REQUESTS = 100;

    private final InstanceStore store;
    private final LeaseConfig leases;
    private final JsonWriter writer;
    private final Responder responder;
    private final JsonBody body;
    private final FaultPlan faults;
    private final RequestJournal journal;
    private final UnsentBytes unsent;
    private final boolean controls;
    private final Set<ServerSentEventConnection> open = ConcurrentHashMap.newKeySet();
    private final Map<Fault, Integer> numbers = new WeakHashMap<>();
    private int lastNumber;

    /** @param controls whether the web UI may modify the registry and read the request journal */
    PageRoutes(
            InstanceStore store,
            LeaseConfig leases,
            JsonWriter writer,
            Responder responder,
            JsonBody body,
            FaultPlan faults,
            RequestJournal journal,
            UnsentBytes unsent,
            boolean controls) {
        this.store = store;
        this.leases = leases;
        this.writer = writer;
        this.responder = responder;
        this.body = body;
        this.faults = faults;
        this.journal = journal;
        this.unsent = unsent;
        this.controls = controls;
    }

    void addTo(PathTemplateHandler routes) {
        String instance = "/page/services/{service}/instances/{id}";
        routes.add(STATE_PATH, MethodRouter.only(Methods.GET, this::state))
                .add("/page/faults", MethodRouter.only(Methods.PUT, control(this::order)))
                .add("/page/faults/{number}", MethodRouter.only(Methods.DELETE, control(this::clear)))
                .add(instance + "/drain", MethodRouter.only(Methods.PUT, control(change(store.drains()::drain))))
                .add(instance + "/resume", MethodRouter.only(Methods.PUT, control(change(store.drains()::resume))))
                .add(instance + "/expire", MethodRouter.only(Methods.PUT, control(change(store::expire))));
    }

    void end() {
        open.forEach(ServerSentEventConnection::shutdown);
    }

    private HttpHandler control(HttpHandler handler) {
        return exchange -> {
            if (!controls) {
                throw new ProblemException(
                        Kind.UNKNOWN_PATH,
                        "path: the web UI of this registry is read-only",
                        "Start the registry on 127.0.0.1, with webUiControls(true).");
            }
            handler.handleRequest(exchange);
        };
    }

    private void state(HttpServerExchange exchange) throws Exception {
        if (open.size() >= MAX_PAGES) {
            throw new ProblemException(
                    Kind.TOO_MANY_SUBSCRIBERS,
                    "pages: " + MAX_PAGES + " are open (expected: at most " + MAX_PAGES + ")",
                    "Close the web UI in another browser tab.");
        }
        String text = Objects.requireNonNullElse(RequestParameters.query(exchange, "find"), "");
        int page = number(RequestParameters.query(exchange, "page"));
        exchange.getResponseHeaders().put(Headers.CACHE_CONTROL, "no-store");
        new ServerSentEventHandler((connection, lastEventId) -> {
                    open.add(connection);
                    connection.addCloseTask(open::remove);
                    new PageFeed(store, writer, this::registry, connection, exchange.getIoThread(), unsent, text, page)
                            .start();
                })
                .handleRequest(exchange);
    }

    /** Parses a page number of up to six digits. Returns 0 for any other input. */
    private static int number(@Nullable String text) {
        return text != null && text.matches("[0-9]{1,6}") ? Integer.parseInt(text) : 0;
    }

    private PageState.Registry registry() {
        return new PageState.Registry(
                writer.incarnation(),
                leases.ttl().toMillis(),
                leases.heartbeat().toMillis(),
                controls,
                controls ? store.drains().all() : Set.of(),
                controls ? active() : List.of(),
                controls
                        ? journal.newest(REQUESTS).stream()
                                .map(PageState.Request::of)
                                .toList()
                        : List.of());
    }

    private synchronized List<PageState.OrderedFault> active() {
        List<PageState.OrderedFault> active = new ArrayList<>();
        for (Fault fault : faults.active()) {
            int number = numbers.computeIfAbsent(fault, added -> ++lastNumber);
            active.add(new PageState.OrderedFault(number, fault.description(), fault.hits()));
        }
        return active;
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
        /**
         * This mapper is created only when the first form arrives, because creating a mapper would slow down the
         * registry's startup.
         */
        private static final JsonMapper JSON = new JsonMapper();

        private void order(FaultPlan faults) {
            FaultBuilder requests = operation == null ? faults.on() : faults.on(operation);
            FaultBuilder affected = service == null || service.isBlank() ? requests : requests.service(service.strip());
            Duration delay = Duration.ofMillis(delayMillis);
            FaultSchedule ordered = (effect == FaultEffect.Kind.RESPOND
                            ? affected.respond(status)
                            : affected.effect(effect))
                    .after(delay);
            if (times > 0) {
                ordered.times(times);
            } else if (seconds > 0) {
                ordered.lasting(Duration.ofSeconds(seconds));
            } else {
                ordered.untilCleared();
            }
        }
    }

    private void order(HttpServerExchange exchange) throws Exception {
        body.receive(exchange, (received, bytes) -> {
            try {
                FaultForm.JSON.readValue(bytes, FaultForm.class).order(faults);
            } catch (JacksonException | IllegalArgumentException | NullPointerException invalid) {
                throw new ProblemException(
                        Kind.INVALID_VALUE,
                        ProblemDetail.displayText(String.valueOf(invalid.getMessage())),
                        "Choose another effect, or another operation.");
            }
            responder.empty(received, 204);
        });
    }

    private void clear(HttpServerExchange exchange) {
        String number = RequestParameters.parameter(exchange, "number");
        synchronized (this) {
            numbers.forEach((fault, known) -> {
                if (known.toString().equals(number)) {
                    fault.clear();
                }
            });
        }
        responder.empty(exchange, 204);
    }

    private interface Change {
        boolean of(String service, String id);
    }

    private HttpHandler change(Change change) {
        return exchange -> {
            String service = RequestParameters.service(exchange);
            String id = RequestParameters.instanceId(exchange);
            if (!change.of(service, id)) {
                throw new ProblemException(
                        Kind.UNKNOWN_INSTANCE,
                        "instance: " + id + " of " + service + " is not registered",
                        "The instance has already left. Reload the page.");
            }
            responder.empty(exchange, 204);
        };
    }
}
