package io.rollcall.internal.discovery;

import io.rollcall.event.RollcallListener;
import io.rollcall.event.WatchFailedEvent;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.event.Listeners;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.time.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one watch open over all services. When it ends it is opened again after exponential backoff with full jitter,
 * which only a watch that lasted for a while resets. When a service joins, a watch over the new set is opened beside
 * the old one, which is closed once the new one is connected: no service is unwatched meanwhile.
 *
 * <p><em>Concurrency:</em> the current watch and the one being opened are guarded by {@code lock}. The backend and the
 * services are called without it, the backend on the IO executor.
 */
final class WatchFeed implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchFeed.class);
    /** Services that are requested within this time share one opening. */
    private static final Duration GATHER = Duration.ofMillis(20);
    /** While services keep joining, each opening gathers twice as long as the previous one, up to this. */
    private static final Duration MAX_GATHER = Duration.ofSeconds(1);
    /** After this long without a new service, the next one gathers for the shortest time again. */
    private static final Duration CALM = Duration.ofSeconds(5);

    private static final Backoff REOPENING = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5));

    private final int registry;
    private final RegistryBackend backend;
    private final SdkRuntime runtime;
    private final Map<String, CachedService> services;
    private final Listeners listeners;
    private final Consumer<Boolean> connection;
    private final BoundedExecutor notifications;
    private final Object lock = new Object();
    private long gatherNanos = GATHER.toNanos();
    private long joinedNanos;
    private @Nullable WatchConnection current;
    private @Nullable WatchConnection opening;
    private boolean scheduled;
    private boolean closed;
    /** Since a watch lasted for a while. */
    private int failures;

    /**
     * A feed that is not connected yet.
     *
     * @param registry the number of the registry, whose views the feed keeps current
     * @param services the services to watch; the caller adds and removes them
     * @param listeners are notified of each failure of a service
     * @param connection receives, in order, whether the feed is connected; must not throw
     */
    WatchFeed(
            int registry,
            RegistryBackend backend,
            SdkRuntime runtime,
            Map<String, CachedService> services,
            Listeners listeners,
            Consumer<Boolean> connection) {
        this.registry = registry;
        this.connection = connection;
        this.backend = backend;
        this.runtime = runtime;
        this.services = services;
        this.listeners = listeners;
        this.notifications = new BoundedExecutor(runtime.io(), 1);
        this.joinedNanos = runtime.time().nanoTime() - CALM.toNanos();
    }

    /** The services whose changes are currently pushed. */
    Set<String> watched() {
        synchronized (lock) {
            return current == null ? Set.of() : current.services();
        }
    }

    /** Opens a new watch soon if a service is not covered by the current one. */
    void servicesChanged() {
        synchronized (lock) {
            gather();
        }
    }

    /** Each opening transfers every service again, so a flood of new names must not cause one each. Under the lock. */
    private void gather() {
        if (scheduled || opening != null) {
            return;
        }
        long now = runtime.time().nanoTime();
        boolean calm = now - joinedNanos >= CALM.toNanos();
        gatherNanos = calm ? GATHER.toNanos() : Math.min(MAX_GATHER.toNanos(), 2 * gatherNanos);
        joinedNanos = now;
        schedule(gatherNanos);
    }

    /** Ends watches that give no sign of life, and reports one that lasts again. */
    void check(long nowNanos) {
        for (WatchConnection connection : connections()) {
            connection.checkSilence(nowNanos);
        }
        boolean recovered;
        synchronized (lock) {
            recovered = failures > 0 && current != null && current.isSteady();
            failures = recovered ? 0 : failures;
        }
        if (recovered) {
            LOG.info("The watch on the registry is connected again.");
        }
    }

    @Override
    public void close() {
        List<WatchConnection> open;
        synchronized (lock) {
            open = connections();
            closed = true;
            replace(null);
            opening = null;
        }
        open.forEach(WatchConnection::close);
    }

    private List<WatchConnection> connections() {
        synchronized (lock) {
            if (current == null) {
                return opening == null ? List.of() : List.of(opening);
            }
            return opening == null ? List.of(current) : List.of(current, opening);
        }
    }

    /** Called under the lock. An opening in progress checks for further services when it is done. */
    private void schedule(long delayNanos) {
        if (!scheduled && !closed && opening == null) {
            scheduled = true;
            runtime.scheduler().schedule(this::submitOpen, delayNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void submitOpen() {
        try {
            runtime.io().execute(this::open);
        } catch (RejectedExecutionException e) {
            LOG.debug("The executor is closed: no watch is opened any more.", e);
        } catch (Error e) {
            synchronized (lock) {
                scheduled = false;
                schedule(REOPENING.max().toNanos());
            }
            LOG.warn("No thread is available to open a watch; it is retried: {}", e.toString());
        }
    }

    private void open() {
        Set<String> names = Set.copyOf(services.keySet());
        WatchConnection replacement = new WatchConnection(names, runtime.time(), this);
        synchronized (lock) {
            scheduled = false;
            boolean covered = current != null && current.covers(names);
            if (closed || opening != null || names.isEmpty() || covered) {
                return;
            }
            opening = replacement;
        }
        try {
            replacement.opened(backend.watch(names, replacement));
        } catch (RegistryException e) {
            replacement.ended(e);
        } catch (RuntimeException | Error e) {
            replacement.ended(
                    new RegistryException(RegistryException.Kind.INVALID, "The watch cannot be opened: " + e, e));
        }
    }

    /** {@code replacement} received its first sign of life. */
    void connected(WatchConnection replacement) {
        WatchConnection old;
        synchronized (lock) {
            if (replacement != opening) {
                return;
            }
            old = current;
            replace(replacement);
            opening = null;
            if (!replacement.covers(services.keySet())) {
                gather();
            }
        }
        if (old != null) {
            old.close();
        }
    }

    /** Called under the lock, so that notifications are in order. */
    private void replace(@Nullable WatchConnection now) {
        boolean connected = now != null;
        boolean before = current != null;
        current = now;
        if (connected != before) {
            try {
                notifications.execute(() -> connection.accept(connected));
            } catch (RejectedExecutionException | OutOfMemoryError e) {
                LOG.debug("No thread is available, or the executor is closed: the watch's change is not published.", e);
            }
        }
    }

    /** A view pushed by a watch that was opened at {@code openedNanos}. */
    void pushed(ServiceView view, long openedNanos) {
        CachedService service = services.get(view.service());
        if (service != null) {
            service.pushed(registry, view, openedNanos);
        }
    }

    /** What a watch reported last about {@code service} is still current. */
    void confirmed(String service) {
        CachedService known = services.get(service);
        if (known != null) {
            known.confirmed(registry);
        }
    }

    boolean isInUse(String service) {
        CachedService known = services.get(service);
        return known != null && known.isInUse();
    }

    void paused(String service) {
        CachedService known = services.get(service);
        if (known != null) {
            known.paused(registry);
        }
    }

    /** A watch received invalid data about {@code service}, which is empty if the service is unknown. */
    void serviceFailed(String service, RegistryException cause) {
        listeners.notify(
                RollcallListener::onWatchFailed, new WatchFailedEvent(service.isEmpty() ? null : service, cause));
        if (service.isEmpty()) {
            services.values().forEach(any -> any.watchFailed(registry, cause, true));
            return;
        }
        CachedService known = services.get(service);
        if (known != null) {
            known.watchFailed(registry, cause, false);
        }
    }

    /** {@code connection} has ended with {@code cause}, or normally if it is null. */
    void ended(WatchConnection connection, @Nullable RegistryException cause) {
        boolean lost;
        boolean isNews;
        synchronized (lock) {
            lost = connection == current;
            if (!lost && connection != opening) {
                return;
            }
            replace(lost ? null : current);
            opening = lost ? opening : null;
            boolean steady = lost && connection.isSteady();
            failures = steady ? 1 : failures + 1;
            isNews = failures == 1; // Some servers end each watch at once, as WireMock does.
            schedule(REOPENING.fullJitterNanos(failures, runtime.randomness()));
        }
        if (isNews) {
            LOG.warn(
                    "The registry cannot be watched ({}). Services are polled instead, their known snapshots are"
                            + " served, and the watch is retried until it succeeds.",
                    cause == null ? "it ended the watch" : cause.getMessage());
        }
        if (lost) {
            services.values().forEach(service -> service.watchEnded(registry));
        }
    }
}
