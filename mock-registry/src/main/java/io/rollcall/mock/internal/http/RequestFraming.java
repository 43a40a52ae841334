package io.rollcall.mock.internal.http;

import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;

/**
 * Rejects requests with an unsupported transfer encoding. Undertow already rejects conflicting lengths, but treats
 * every transfer encoding as chunked.
 */
public final class RequestFraming {
    private static final String CHUNKED = "chunked";

    private RequestFraming() {}

    /** @throws ProblemException if the request has a transfer encoding other than HTTP/1.1 {@code chunked} */
    public static void check(HttpServerExchange exchange) {
        HeaderValues encodings = exchange.getRequestHeaders().get(Headers.TRANSFER_ENCODING);
        if (encodings == null
                || exchange.isHttp11()
                        && encodings.size() == 1
                        && encodings.getFirst().equalsIgnoreCase(CHUNKED)) {
            return;
        }
        throw new ProblemException(
                        Kind.MALFORMED_BODY,
                        "Transfer-Encoding",
                        ProblemDetail.displayText(String.join(", ", encodings)) + " in " + exchange.getProtocol(),
                        CHUNKED + " in HTTP/1.1",
                        "Send the body with HTTP/1.1 chunked encoding, or with a Content-Length.")
                .withConnectionClose();
    }
}
