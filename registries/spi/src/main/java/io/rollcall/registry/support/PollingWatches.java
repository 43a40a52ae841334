package io.rollcall.registry.support;

import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.Watch;
import io.rollcall.registry.WatchListener;
import io.rollcall.registry.internal.watch.FetchingPoll;
import io.rollcall.registry.internal.watch.Polls;
import java.time.Duration;
import java.util.Set;

/**
 * Implements watches by polling, for registries that do not push changes. Each watch fetches its services periodically
 * on a dedicated thread, and ends at the first failure. The backend must call {@link #end} when it is closed.
 *
 * <p>This class is thread-safe.
 *
 * @since 0.1
 */
public final class PollingWatches {
    private final Polls polls;

    /**
     * Creates an instance with no watches.
     *
     * @param endpoint the endpoint name, used in thread names
     * @param period the average polling interval. A jitter of 10% prevents clients from polling at the same time
     */
    public PollingWatches(String endpoint, Duration period) {
        this.polls = new Polls(endpoint, period);
    }

    /** Starts a watch that periodically fetches {@code services} from {@code backend}. */
    public Watch start(RegistryBackend backend, Set<String> services, WatchListener listener) {
        return polls.start(new FetchingPoll(backend, services), listener);
    }

    /** Ends all watches, and reports {@code cause} to their listeners. */
    public void end(RegistryException cause) {
        polls.end(cause);
    }
}
