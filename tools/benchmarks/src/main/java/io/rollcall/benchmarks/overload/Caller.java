package io.rollcall.benchmarks.overload;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A client that calls the instances with a timeout of 1 second. All methods except {@link #update} are thread-safe. */
interface Caller extends AutoCloseable {
    /** The timeout of each call. */
    Duration CALL_TIMEOUT = Duration.ofSeconds(1);

    /** Returns the name of this caller in the results. */
    String name();

    /** Sets the ports of the service's instances, and waits until the caller uses them. */
    void update(List<Integer> ports);

    /** Calls {@code path} and returns the response status. */
    int call(String path) throws IOException;

    @Override
    void close();

    /**
     * Returns a Rollcall caller, followed by one plain OkHttp caller for each of the other load balancers in this
     * build.
     */
    static List<Caller> createAll(List<Integer> ports) {
        List<Caller> callers = new ArrayList<>();
        callers.add(new RollcallCaller());
        Picker.createAll().forEach((name, picker) -> callers.add(new PickingCaller(name, picker)));
        callers.forEach(caller -> caller.update(ports));
        return callers;
    }
}
