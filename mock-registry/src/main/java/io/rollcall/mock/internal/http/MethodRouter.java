package io.rollcall.mock.internal.http;

import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Dispatches requests for one path by HTTP method, and responds to other methods with status 405. Do not modify a
 * router after it starts serving requests.
 */
public final class MethodRouter implements HttpHandler {
    private final Map<HttpString, HttpHandler> handlers = new LinkedHashMap<>();

    public static MethodRouter get(HttpHandler handler) {
        return new MethodRouter().and(Methods.GET, handler).and(Methods.HEAD, handler);
    }

    public static MethodRouter only(HttpString method, HttpHandler handler) {
        return new MethodRouter().and(method, handler);
    }

    public MethodRouter and(HttpString method, HttpHandler handler) {
        handlers.put(method, handler);
        return this;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        HttpHandler handler = handlers.get(exchange.getRequestMethod());
        if (handler == null) {
            throw methodNotAllowed(exchange);
        }
        handler.handleRequest(exchange);
    }

    private ProblemException methodNotAllowed(HttpServerExchange exchange) {
        String allowedMethods =
                handlers.keySet().stream().map(HttpString::toString).collect(Collectors.joining(", "));
        exchange.getResponseHeaders().put(Headers.ALLOW, allowedMethods);
        return new ProblemException(
                Kind.METHOD_NOT_ALLOWED,
                "method",
                ProblemDetail.displayText(exchange.getRequestMethod().toString()),
                allowedMethods,
                "Use a method from the Allow header.");
    }
}
