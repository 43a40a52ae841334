package io.rollcall.mock.internal.routes;

import static io.rollcall.mock.internal.http.RequestInterceptor.operation;

import io.rollcall.mock.internal.dialect.Action;
import io.rollcall.mock.internal.dialect.Dialect;
import io.rollcall.mock.internal.dialect.DialectRequest;
import io.rollcall.mock.internal.dialect.DialectRoute;
import io.rollcall.mock.internal.dialect.Reply;
import io.rollcall.mock.internal.http.ErrorHandler;
import io.rollcall.mock.internal.http.JsonBody;
import io.rollcall.mock.internal.http.MethodRouter;
import io.rollcall.mock.internal.http.ProblemDetail;
import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.rollcall.mock.internal.http.ProblemException;
import io.rollcall.mock.internal.http.RequestInterceptor;
import io.rollcall.mock.internal.http.Responder;
import io.rollcall.mock.internal.push.WaitingQueries;
import io.rollcall.mock.internal.server.ConnectionGate;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.UpdateResult;
import io.rollcall.mock.request.Operation;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.PathTemplateHandler;
import io.undertow.util.HttpString;
import io.undertow.util.PathTemplateMatch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the emulated Eureka, Consul and Nacos APIs. Their requests get the same limits, timeouts, faults and recording
 * as Rollcall's API. Immutable.
 */
record DialectRoutes(
        List<Dialect> dialects,
        InstanceStore store,
        WaitingQueries waitingQueries,
        ConnectionGate gate,
        JsonBody body,
        Responder responder,
        ErrorHandler errors,
        RegistryMetrics metrics,
        RequestInterceptor interceptor) {
    /** @param fallback the handler for paths that belong to no emulated API */
    HttpHandler createHandler(HttpHandler fallback) {
        Map<String, MethodRouter> paths = new LinkedHashMap<>();
        for (Dialect dialect : dialects) {
            for (DialectRoute route : dialect.routes()) {
                paths.computeIfAbsent(route.path(), path -> new MethodRouter())
                        .and(new HttpString(route.method()), operation(route.operation(), handler(route)));
            }
        }
        PathTemplateHandler handler =
                new PathTemplateHandler(exchange -> handleUnmatchedPath(exchange, fallback), false);
        paths.forEach((path, router) -> {
            handler.add(path, router);
            if (path.indexOf('{') < 0 && !path.endsWith("*")) {
                // Undertow ignores a trailing slash only in paths that have parameters. For other paths, register the
                // form with a trailing slash as well.
                handler.add(path + "/", router);
            }
        });
        return handler;
    }

    private HttpHandler handler(DialectRoute route) {
        return exchange -> body.receiveAny(exchange, (completeExchange, bytes) -> {
            Action action = route.reader().read(request(completeExchange, bytes));
            interceptor.handle(
                    completeExchange,
                    action.services(),
                    action.id(),
                    access -> perform(
                            completeExchange,
                            action,
                            () -> respond(completeExchange, route, action.step().perform(access))));
        });
    }

    private static DialectRequest request(HttpServerExchange exchange, byte[] body) {
        return new DialectRequest(
                exchange.getAttachment(PathTemplateMatch.ATTACHMENT_KEY).getParameters(),
                exchange.getQueryParameters(),
                name -> exchange.getRequestHeaders().getFirst(name),
                body);
    }

    private void perform(HttpServerExchange exchange, Action action, ErrorHandler.Step respond) throws Exception {
        Action.Change awaitedChange = action.awaitedChange();
        if (awaitedChange == null || gate.hasLargeHead(exchange)) {
            respond.run();
        } else {
            new WaitingExchange(exchange, awaitedChange, store, waitingQueries, () -> errors.run(exchange, respond))
                    .start();
        }
    }

    private void respond(HttpServerExchange exchange, DialectRoute route, Reply reply) {
        recordMetrics(route.operation(), reply.status() < 300);
        reply.headers().forEach((name, value) -> exchange.getResponseHeaders().put(new HttpString(name), value));
        if (reply.bodyWriter() != null) {
            responder.write(exchange, reply.status(), reply.type(), reply.bodyWriter());
        } else if (reply.body().length == 0) {
            responder.sendEmpty(exchange, reply.status());
        } else {
            responder.sendBytes(exchange, reply.status(), reply.type(), reply.body());
        }
    }

    private void recordMetrics(Operation operation, boolean succeeded) {
        if (operation == Operation.REGISTER && succeeded) {
            metrics.recordRegistration();
        } else if (operation == Operation.HEARTBEAT) {
            metrics.recordHeartbeat(succeeded ? UpdateResult.DONE : UpdateResult.UNKNOWN);
        }
    }

    private void handleUnmatchedPath(HttpServerExchange exchange, HttpHandler fallback) throws Exception {
        String path = exchange.getRequestPath();
        for (Dialect dialect : dialects) {
            if (dialect.roots().stream().anyMatch(root -> path.equals(root) || path.startsWith(root + "/"))) {
                throw new ProblemException(
                        Kind.LEFT_OUT,
                        "path: " + ProblemDetail.displayText(path) + " is a " + dialect.name()
                                + " endpoint that this registry does not support (expected: registration, discovery and health)",
                        "See docs/reference/dialects.md for the supported endpoints, or use a real " + dialect.name()
                                + ".");
            }
        }
        fallback.handleRequest(exchange);
    }
}
