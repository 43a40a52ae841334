package io.rollcall.mock.internal.http;

import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import org.jspecify.annotations.Nullable;

/**
 * Rejects cross-origin browser requests, to prevent cross-site request forgery. Browsers send forms and plain text to
 * local addresses without a CORS preflight request. The emulated APIs accept both formats, so they need this check.
 * This check uses headers that only browsers send. Links from other sites may still open the web UI.
 */
public final class CrossOriginCheck {
    private static final HttpString FETCH_SITE = new HttpString("Sec-Fetch-Site");
    private static final HttpString FETCH_MODE = new HttpString("Sec-Fetch-Mode");

    private CrossOriginCheck() {}

    /** @throws ProblemException if the request is a cross-origin browser request */
    public static void check(HttpServerExchange exchange) {
        HeaderMap headers = exchange.getRequestHeaders();
        String origin = headers.getFirst(Headers.ORIGIN);
        if (origin != null && !isSameOrigin(origin, headers.getFirst(Headers.HOST))) {
            throw crossOriginProblem("Origin", origin, "none, or the registry's own");
        }
        String site = headers.getFirst(FETCH_SITE);
        if ("cross-site".equalsIgnoreCase(site) && !isWebUiNavigation(exchange)) {
            throw crossOriginProblem("Sec-Fetch-Site", site, "none, or same-origin");
        }
    }

    /**
     * Compares the origin with the Host header. The scheme is ignored because it differs behind a TLS-terminating
     * proxy.
     */
    private static boolean isSameOrigin(String origin, @Nullable String host) {
        int schemeEnd = origin.indexOf("://");
        return schemeEnd >= 0 && origin.substring(schemeEnd + 3).equalsIgnoreCase(host);
    }

    private static boolean isWebUiNavigation(HttpServerExchange exchange) {
        return exchange.getRequestMethod().equals(Methods.GET)
                && exchange.getRequestPath().equals("/")
                && "navigate".equals(exchange.getRequestHeaders().getFirst(FETCH_MODE));
    }

    private static ProblemException crossOriginProblem(String header, String value, String rule) {
        return new ProblemException(
                Kind.FOREIGN_PAGE,
                header,
                ProblemDetail.displayText(value),
                rule,
                "Send the request from a non-browser client, or from the registry's web UI.");
    }
}
