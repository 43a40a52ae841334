package io.rollcall.benchmarks.overload;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A load balancer that only picks instances. The caller sends the request itself, and passes the response's load report
 * back to the load balancer. Implementations must be thread-safe.
 */
public interface Picker {

    /** Sets the ports of the service's instances. */
    void update(List<Integer> ports);

    Picked pick();

    /** The instance that was picked for a call. */
    interface Picked {
        int port();

        /**
         * Receives the response's load report in ORCA's TEXT format. The argument is null if the response had no
         * report.
         */
        default void onLoadReport(@Nullable String load) {}
    }

    /** Supplies the load balancers of other libraries. The Maven profile {@code peers} adds an implementation. */
    interface Provider {
        /** Returns the load balancers by name, in the order of the results table. */
        Map<String, Picker> pickers();

        /**
         * Returns the load balancers that prefer {@code zone}, by name.
         *
         * @param zones the zone of each instance, keyed by port
         */
        Map<String, Picker> pickersIn(String zone, Map<Integer, String> zones);
    }

    /** Returns plain round robin, and the load balancers of the other libraries in this build. */
    static Map<String, Picker> createAll() {
        Map<String, Picker> pickers = new LinkedHashMap<>();
        pickers.put("OkHttp, round robin", new RoundRobin());
        ServiceLoader.load(Provider.class).forEach(provider -> pickers.putAll(provider.pickers()));
        return pickers;
    }

    /** A typical handwritten round-robin load balancer. */
    final class RoundRobin implements Picker {
        private final AtomicInteger nextIndex = new AtomicInteger();
        private volatile List<Integer> ports = List.of();

        @Override
        public void update(List<Integer> newPorts) {
            ports = newPorts;
        }

        @Override
        public Picked pick() {
            List<Integer> currentPorts = ports;
            int port = currentPorts.get(Math.floorMod(nextIndex.getAndIncrement(), currentPorts.size()));
            return () -> port;
        }
    }
}
