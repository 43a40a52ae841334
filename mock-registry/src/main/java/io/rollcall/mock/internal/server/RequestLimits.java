package io.rollcall.mock.internal.server;

/** The size limits for requests. Sizes are in bytes. */
public final class RequestLimits {
    static final int MAX_HEAD_BYTES = 256 * 1024;
    public static final int MAX_BODY_BYTES = 64 * 1024;
    /**
     * The registry reads and discards up to this many bytes of an oversized body, so that the client still receives the
     * error response.
     */
    static final long MAX_DRAINED_BYTES = 16L * MAX_BODY_BYTES;
    /** The size of a connection's read buffer. */
    static final int BUFFER_BYTES = 16 * 1024 - 20;
    /** The maximum size of a whole request, including its headers. */
    static final long MAX_REQUEST_BYTES = MAX_HEAD_BYTES + MAX_DRAINED_BYTES + 4 * BUFFER_BYTES;

    /** The maximum number of services in one query. */
    public static final int MAX_SERVICES = 1_024;

    private RequestLimits() {}
}
