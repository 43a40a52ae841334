package io.rollcall.benchmarks.simulator.matrix;

import java.util.function.Predicate;

/** A fault that changes how servers respond. The affected servers have the lowest indexes. */
@FunctionalInterface
interface Fault {
    Fault NONE = (request, response) -> {};

    /** Changes the {@code response} of a healthy server. */
    void apply(Request request, Response response);

    /**
     * A simulated request.
     *
     * @param seconds the time since the fault started
     * @param otherPath whether the request is for the second of two paths
     * @param owner the server that owns the request's key, or -1
     * @param roll a random number from 0 to 1
     */
    record Request(int server, double seconds, boolean otherPath, int owner, double roll) {}

    /**
     * A simulated response. Its latency is the normal latency multiplied by {@code factor}, plus {@code delaySeconds}.
     */
    final class Response {
        int status = 200;
        double factor = 1;
        double delaySeconds;
    }

    static Fault status(int servers, int status) {
        return status(servers, status, 1);
    }

    static Fault status(int servers, int status, double share) {
        return (request, response) -> {
            if (request.server < servers && request.roll < share) {
                response.status = status;
            }
        };
    }

    static Fault delay(int servers, double seconds) {
        return (request, response) -> response.delaySeconds = request.server < servers ? seconds : 0;
    }

    static Fault hang(int servers) {
        return delay(servers, 1_000);
    }

    static Fault slower(int servers, double factor) {
        return (request, response) -> response.factor = request.server < servers ? factor : 1;
    }

    /** Returns this fault, limited to requests that meet {@code condition}. */
    default Fault when(Predicate<Request> condition) {
        return (request, response) -> {
            if (condition.test(request)) {
                apply(request, response);
            }
        };
    }

    default Fault and(Fault other) {
        return (request, response) -> {
            apply(request, response);
            other.apply(request, response);
        };
    }
}
