package io.rollcall.mock.fault;

import io.rollcall.mock.instance.Internal;
import io.rollcall.mock.request.Operation;
import io.rollcall.mock.request.RequestPattern;
import java.util.List;

/**
 * The API for injecting faults into a registry's responses.
 *
 * <pre>{@code
 * registry.faults().on(HEARTBEAT).respond(404).once();
 * registry.faults().on(INSTANCES).service("user-service").share(0.3).delay(Duration.ofMillis(200)).untilCleared();
 *
 * try (Fault frozen = registry.faults().freezePushes()) {
 *     // event streams stay open but deliver no changes
 * }
 * }</pre>
 *
 * <p>If several faults match a request, the newest fault applies. Random choices are seeded with
 * {@link io.rollcall.mock.MockRegistryBuilder#faultSeed}. The same sequence of requests therefore gets the same faults
 * in every run. Faults survive a restart of the registry. Faults never affect the web UI, the health probes or the
 * metrics endpoint.
 *
 * <p><b>Concurrency.</b> Implementations are thread-safe. If no fault is active, the overhead per request is one
 * volatile read.
 *
 * @since 0.1
 */
public interface Faults {

    /**
     * Starts building a fault for the given operations. If you pass no operations, the fault applies to all operations.
     */
    default FaultBuilder on(Operation... operations) {
        return on(operations.length == 0 ? RequestPattern.any() : RequestPattern.of(operations));
    }

    /** Starts building a fault for requests that match the pattern. */
    default FaultBuilder on(RequestPattern pattern) {
        return new FaultBuilder(this, pattern);
    }

    /**
     * Injects a fault.
     *
     * @hidden
     */
    @Internal
    Fault order(FaultSpec spec);

    /**
     * Suspends push events. Event streams stay open and still receive keep-alive comments. Newly opened streams still
     * receive their initial snapshots. When you clear the fault, each stream receives the changes that it missed.
     */
    Fault freezePushes();

    /** Returns the active faults, newest first. */
    List<Fault> active();

    /** Removes all faults. */
    void clear();
}
