package io.rollcall.spring.servers;

import java.io.IOException;

/**
 * A server that reads each request, records the query as its id, and responds with 200. A request for {@code /hold}
 * gets its response only after a request for {@code /release} has arrived.
 */
interface RealServer extends AutoCloseable {
    int port();

    /** Returns how many complete requests had this id. */
    int countArrivals(String id);

    @Override
    void close() throws IOException;
}
