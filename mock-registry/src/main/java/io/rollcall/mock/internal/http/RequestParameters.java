package io.rollcall.mock.internal.http;

import io.rollcall.mock.instance.InstanceValidator;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.PathTemplateMatch;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Reads the path and query parameters of a request. */
public final class RequestParameters {
    private RequestParameters() {}

    public static String service(HttpServerExchange exchange) {
        return InstanceValidator.service("service", parameter(exchange, "service"));
    }

    public static String instanceId(HttpServerExchange exchange) {
        return InstanceValidator.id("id", parameter(exchange, "id"));
    }

    public static String parameter(HttpServerExchange exchange, String name) {
        PathTemplateMatch match = exchange.getAttachment(PathTemplateMatch.ATTACHMENT_KEY);
        return match.getParameters().getOrDefault(name, "");
    }

    /** Returns the first value of a query parameter, or null if the parameter is absent. */
    public static @Nullable String query(HttpServerExchange exchange, String name) {
        Deque<String> values = exchange.getQueryParameters().get(name);
        return values == null ? null : values.peek();
    }
}
