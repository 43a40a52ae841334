package io.rollcall.registry.internal.watch;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.WatchListener;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the polling watches of a backend, so that the backend can end them when it is closed.
 *
 * <p>This class is thread-safe.
 */
public final class Polls {
    private final String endpoint;
    private final Duration period;
    private final Set<PollingWatch> watches = ConcurrentHashMap.newKeySet();

    /**
     * Creates an empty set of {@linkplain PollingWatch polling watches}.
     *
     * @param endpoint the endpoint name, used in thread names
     * @param period the average polling interval
     */
    public Polls(String endpoint, Duration period) {
        this.endpoint = endpoint;
        this.period = period;
    }

    public PollingWatch start(PollingWatch.Poll poll, WatchListener listener) {
        watches.removeIf(PollingWatch::isOver);
        PollingWatch watch = new PollingWatch(endpoint, period, poll, listener);
        watches.add(watch);
        return watch;
    }

    public void end(RegistryException cause) {
        watches.forEach(watch -> watch.end(cause));
    }
}
