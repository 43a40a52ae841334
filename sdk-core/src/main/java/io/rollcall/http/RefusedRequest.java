package io.rollcall.http;

/**
 * Defines the response header that marks a request as rejected and unprocessed. An overloaded server sets this header.
 * If a 429 or 503 response has the {@value #HEADER} header, Rollcall may retry even a POST request on another instance.
 * Without this header, the status may come from a proxy or a dependency after the request was processed.
 *
 * <p>Rollcall's clients remove the header from a service's response before they return the response. Gateways keep the
 * header. A server that copies response headers from any other client may already have done work for the request, so
 * that server must remove the header.
 *
 * @since 0.1
 */
public final class RefusedRequest {
    /** The name of the response header. Set it to {@code true}, although Rollcall accepts any value. */
    public static final String HEADER = "X-Rollcall-Refused";

    private RefusedRequest() {}
}
