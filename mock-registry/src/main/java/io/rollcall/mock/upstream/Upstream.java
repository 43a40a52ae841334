package io.rollcall.mock.upstream;

import java.util.List;

/**
 * A group of stub HTTP servers that are registered as instances of a service. The servers renew their leases by calling
 * the registry directly, not over HTTP. Faults that you inject into the registry therefore do not affect these leases.
 * Implementations are thread-safe.
 *
 * @since 0.1
 */
public interface Upstream extends AutoCloseable {

    /** Returns all instances, including killed instances. */
    List<UpstreamInstance> instances();

    /** Returns the instance at the given zero-based index. */
    default UpstreamInstance instance(int index) {
        return instances().get(index);
    }

    /** Returns the total number of requests that the instances have received. */
    default long requests() {
        return instances().stream().mapToLong(UpstreamInstance::requests).sum();
    }

    /** Stops and deregisters all instances. Subsequent calls have no effect. */
    @Override
    void close();
}
