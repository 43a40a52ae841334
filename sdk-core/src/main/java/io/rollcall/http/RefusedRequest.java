package io.rollcall.http;

/**
 * Defines the response header that marks a request as rejected and unprocessed. An overloaded server sets this header.
 * If a 503 response has the {@value #HEADER} header, Rollcall may retry even a POST request on another instance. A 503
 * response without this header may come from a proxy after the request was processed.
 *
 * <p>A server that forwards another server's response may already have done work for the request. Such a server must
 * remove the header.
 *
 * @since 0.1
 */
public final class RefusedRequest {
    /** The name of the response header. Set it to {@code true}, although Rollcall accepts any value. */
    public static final String HEADER = "X-Rollcall-Refused";

    private RefusedRequest() {}
}
