package io.rollcall.http;

/**
 * The response header with which an overloaded server states that it rejected a request without processing it. If a 503
 * response has the {@value #HEADER} header, Rollcall may retry the request on another instance, even if it is a POST. A
 * 503 response without this header may come from a proxy after the request was processed.
 *
 * <p>A server that forwards another server's response must remove the header if it has already done any work for the
 * request.
 *
 * @since 0.1
 */
public final class RefusedRequest {
    /** The name of the response header. Set it to {@code true}, although Rollcall accepts any value. */
    public static final String HEADER = "X-Rollcall-Refused";

    private RefusedRequest() {}
}
