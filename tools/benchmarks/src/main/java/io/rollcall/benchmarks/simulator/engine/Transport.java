package io.rollcall.benchmarks.simulator.engine;

import io.rollcall.model.ServiceInstance;
import java.util.Map;

/** Delivers the attempts of one call to the simulated servers. */
@FunctionalInterface
public interface Transport {
    /** Sends an attempt to {@code instance}, which later uses {@code reply} at most once. */
    void send(ServiceInstance instance, Reply reply);

    /** Receives the result of an attempt. A result that arrives after the caller has given up is ignored. */
    interface Reply {
        void respond(int status, Map<String, String> headers);

        default void respond(int status) {
            respond(status, Map.of());
        }

        void refuseConnection();

        /** Fails the attempt with the HTTP client's read timeout, unless the attempt already has a result. */
        void timeOut();
    }
}
