package io.rollcall.mock.internal.server;

/** The size limits for requests. Sizes are in bytes. */
public final class RequestLimits {
    static final int MAX_HEAD = 256 * 1024;
    public static final int MAX_BODY = 64 * 1024;
    /**
     * The registry reads and discards up to this many bytes of an oversized body, so that the client still receives the
     * error response.
     */
    static final long MAX_DRAINED = 16L * MAX_BODY;
    /** The size of a connection's read buffer. */
    static final int BUFFER = 16 * 1024 - 20;
    /** The maximum size of a whole request, including its headers. */
    static final long MAX_REQUEST = MAX_HEAD + MAX_DRAINED + 4 * BUFFER;

    /** The maximum number of services in one query. */
    public static final int MAX_SERVICES = 1_024;

    private RequestLimits() {}
}
