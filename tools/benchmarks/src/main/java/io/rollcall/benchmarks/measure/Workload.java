package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.measure.Services.Service;

/**
 * The calls of one turn of a {@link CallerApplication}.
 *
 * @param requestBytes the size of a POST's JSON, or 0 for a GET
 */
record Workload(String label, Service service, String path, int requestBytes, Style style, int calls) {
    private static final int SMALL_BYTES = 300;

    enum Style {
        LOOP,
        /** A pause lets the other threads go to sleep, and the CPU's caches cool down. */
        PAUSES,
        VIRTUAL_THREADS,
        /** Each call is made while the application serves a request, whose cost counts too. */
        SERVED_REQUESTS,
        /** A loop that uses {@code javaHttpClient()} instead of the built-in client. */
        JAVA_CLIENT
    }

    static Workload get(String label, Service service, Style style, int calls) {
        return new Workload("GET " + label, service, "/users/42", 0, style, calls);
    }

    static Workload post(String label, Service service, Style style, int calls) {
        return new Workload("POST " + label, service, "/users", SMALL_BYTES, style, calls);
    }

    /** Returns the query that describes a single call to the application. */
    String callQuery(String callPath) {
        return "url=http://%s%s&requestBytes=%s&javaClient=%s"
                .formatted(service.serviceName(), callPath, requestBytes, style == Style.JAVA_CLIENT);
    }
}
