package io.rollcall.benchmarks.peers;

import java.util.List;
import java.util.ServiceLoader;
import java.util.function.IntFunction;

/** An adapter for another library's load balancer. Implementations must be thread-safe. */
public interface Peer {

    /** Picks an instance and returns it. */
    Object pick();

    /**
     * A load-balancing algorithm of another library.
     *
     * @param name the names of the library and the algorithm
     * @param rollcallCase the name of the equivalent Rollcall case
     * @param isQuick whether a quick run includes this algorithm
     * @param factory creates the load balancer for a given number of instances
     */
    record Kind(String name, String rollcallCase, boolean isQuick, IntFunction<Peer> factory) {}

    /** Supplies the adapters. The Maven profile {@code peers} adds an implementation. */
    interface Provider {
        /** Returns the algorithms of this provider. */
        List<Kind> kinds();
    }

    /** Returns all algorithms, or an empty list if the build does not include the {@code peers} profile. */
    static List<Kind> kinds() {
        return ServiceLoader.load(Provider.class)
                .findFirst()
                .map(Provider::kinds)
                .orElse(List.of());
    }
}
