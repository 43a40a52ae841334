package io.rollcall.eureka;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.support.TimedViews;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Runs the list requests of all endpoints of a registry, and records the last transient failure. Such a failure may be
 * a restart, so it affects the {@link LocalCopy} of every endpoint. This class is thread-safe.
 */
final class ListRequests {
    private final TimedViews timed;
    private final AtomicLong lastFailure = new AtomicLong(Long.MIN_VALUE);

    private ListRequests(TimedViews timed) {
        this.timed = timed;
    }

    static ListRequests of(BackendContext context, TimedViews timed) {
        return context.scope().get(ListRequests.class, () -> new ListRequests(timed));
    }

    <T> T run(Supplier<T> request) {
        try {
            return timed.request(request);
        } catch (RegistryException e) {
            if (e.kind().isTransient()) {
                lastFailure.accumulateAndGet(timed.revision(), Math::max);
            }
            throw e;
        }
    }

    /** Returns whether a request has failed since the list with the given revision was requested. */
    boolean hasFailedSince(long revision) {
        return lastFailure.get() > revision;
    }
}
