package io.rollcall.spring.cloud.loadbalancer.clients;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A Spring client that calls services by name. */
interface TestedClient {

    /**
     * Sends a request and reads the response. If there is no response, throws the client's exception.
     *
     * @param service the service name
     * @param path the path and query
     */
    Reply send(String method, String service, String path, Map<String, String> headers, @Nullable String body)
            throws Exception;

    /** Sends a GET and returns the response. */
    default Reply get(String service) throws Exception {
        return send("GET", service, "/users/1", Map.of(), null);
    }

    /** Sends a GET with a header and returns the response. */
    default Reply get(String service, String header, String value) throws Exception {
        return send("GET", service, "/users/1", Map.of(header, value), null);
    }

    /** Sends a POST and returns the response. */
    default Reply post(String service, String body) throws Exception {
        return send("POST", service, "/users", Map.of("Content-Type", "text/plain"), body);
    }
}
