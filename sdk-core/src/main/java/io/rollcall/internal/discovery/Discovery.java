package io.rollcall.internal.discovery;

import io.rollcall.event.RollcallListener;
import io.rollcall.event.ServiceForgottenEvent;
import io.rollcall.event.WatchChangedEvent;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.discovery.disk.SnapshotFile;
import io.rollcall.internal.event.Listeners;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The discovery cache: an {@link CachedService entry} for each requested service, one watch over all of them at each
 * registry, and a sweep that pulls the services that the watch has not renewed in time. The sweep skips
 * {@linkplain ServiceActivity idle services} until something is due.
 *
 * <p>Wrong names do not pile up: a service without instances is forgotten after a while; beyond {@value #MAX_EMPTY} of
 * them, those that have been empty the longest are forgotten at once.
 *
 * <p><em>Concurrency:</em> threadsafe. Entries are in a concurrent map and have their own locks; the sweep runs on the
 * scheduler and never blocks; pulls run on the registry's executor, at most {@value #MAX_PULLS} at a time, so that
 * heartbeats on the same executor get through.
 */
public final class Discovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);
    private static final Duration SWEEP = Duration.ofMillis(250);
    private static final int MAX_PULLS = 2;
    private static final int MAX_EMPTY = 2_000;
    /** The number of services that join between two counts of the empty ones. */
    private static final int COUNT_EVERY = 256;

    private final List<DiscoverySource> sources;
    private final SdkRuntime runtime;
    private final DiscoveryConfig config;
    private final Function<String, LoadBalancer> balancers;
    private final Listeners listeners;
    private final Map<String, CachedService> entries = new ConcurrentHashMap<>();
    private final AtomicInteger joined = new AtomicInteger();
    private final List<BoundedExecutor> pulls = new ArrayList<>();
    private final List<WatchFeed> feeds = new ArrayList<>();
    private final List<BatchCheck> checks = new ArrayList<>();
    private final ScheduledFuture<?> sweeping;
    private volatile boolean closed;
    /** How many feeds are not connected. Guarded by this object's monitor. */
    private int disconnected;

    /**
     * An empty cache.
     *
     * @param sources the registries, the preferred one first
     * @param balancers creates the load balancer of a newly followed service
     * @param listeners receive discovery's events
     */
    public Discovery(
            List<DiscoverySource> sources,
            SdkRuntime runtime,
            DiscoveryConfig config,
            Function<String, LoadBalancer> balancers,
            Listeners listeners) {
        this.sources = List.copyOf(sources);
        this.runtime = runtime;
        this.config = config;
        this.balancers = balancers;
        this.listeners = listeners;
        for (DiscoverySource source : sources) {
            BoundedExecutor executor = new BoundedExecutor(source.io(), MAX_PULLS);
            pulls.add(executor);
            long start = runtime.time().nanoTime();
            checks.add(new BatchCheck(checks.size(), source.registry(), executor, entries, config.ttl(), start));
            feeds.add(new WatchFeed(
                    feeds.size(),
                    source.registry(),
                    runtime.withIo(source.io()),
                    entries,
                    listeners,
                    source.isFallback() ? now -> {} : this::connectionChanged));
            disconnected += source.isFallback() ? 0 : 1;
        }
        this.sweeping = runtime.scheduler()
                .scheduleWithFixedDelay(
                        () -> guarded(this::sweep), SWEEP.toNanos(), SWEEP.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Changes are pushed while all registries but the fallback push theirs. */
    private synchronized void connectionChanged(boolean now) {
        boolean before = disconnected == 0;
        disconnected += now ? -1 : 1;
        boolean after = disconnected == 0;
        if (before != after) {
            listeners.notify(RollcallListener::onWatchChanged, new WatchChangedEvent(after));
        }
    }

    /**
     * Returns the entry of {@code service}. A new entry is looked up at once, in the background.
     *
     * @throws IllegalStateException if this is closed
     */
    public CachedService follow(String service) {
        CachedService known = entries.get(service);
        if (known != null) {
            return known;
        }
        if (closed) {
            throw new IllegalStateException(
                    "The connection to the registry is closed: nothing can be looked up. Next: connect again.");
        }
        CachedService fresh = new CachedService(balancers.apply(service), listeners, runtime, config, views(service));
        CachedService other = entries.putIfAbsent(service, fresh);
        if (other != null) {
            return other;
        }
        if (joined.incrementAndGet() % COUNT_EVERY == 0) {
            forgetOldestEmpty();
        }
        fresh.start();
        feeds.forEach(WatchFeed::servicesChanged);
        return fresh;
    }

    private List<RegistryView> views(String service) {
        List<RegistryView> views = new ArrayList<>();
        for (DiscoverySource source : sources) {
            SnapshotFile stored = source.files().apply(service);
            views.add(new RegistryView(service, source, runtime, config, pulls.get(views.size()), stored));
        }
        return views;
    }

    /** The unconfirmed {@code instance} refused a connection: it is dropped. */
    public void refused(ServiceInstance instance) {
        CachedService entry = entries.get(instance.service());
        if (entry != null) {
            entry.refused(instance);
        }
    }

    /** Returns the entry of {@code service}, or null if it is not watched. */
    public @Nullable CachedService find(String service) {
        return entries.get(service);
    }

    public Set<String> services() {
        return Set.copyOf(entries.keySet());
    }

    private void forgetOldestEmpty() {
        if (entries.size() <= MAX_EMPTY) {
            return;
        }
        long now = runtime.time().nanoTime();
        List<Map.Entry<String, Long>> empty = new ArrayList<>();
        entries.forEach((name, entry) -> {
            if (entry.isUnused()) {
                empty.add(Map.entry(name, entry.emptyNanos(now)));
            }
        });
        empty.sort(Map.Entry.<String, Long>comparingByValue().reversed());
        int excess = Math.max(0, empty.size() - MAX_EMPTY);
        empty.subList(0, excess).forEach(oldest -> forget(oldest.getKey()));
    }

    private void forget(String service) {
        CachedService entry = entries.remove(service);
        if (entry != null) {
            entry.forget();
            listeners.notify(RollcallListener::onServiceForgotten, new ServiceForgottenEvent(service));
        }
    }

    private void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.warn("A part of the discovery sweep failed; the rest and the next sweep still run.", e);
        }
    }

    private void sweep() {
        long now = runtime.time().nanoTime();
        List<Set<String>> watched = new ArrayList<>();
        for (WatchFeed feed : feeds) {
            guarded(() -> feed.check(now));
            watched.add(feed.watched());
        }
        checks.forEach(check -> guarded(() -> check.tick(now)));
        entries.forEach((name, entry) -> {
            if (!entry.isSuspended(now)) {
                guarded(() -> tick(name, entry, now, watched));
            }
        });
    }

    private void tick(String service, CachedService entry, long nowNanos, List<Set<String>> watched) {
        if (entry.isForgettable(nowNanos)) {
            forget(service);
        } else {
            entry.tick(nowNanos, registry -> watched.get(registry).contains(service));
        }
    }

    /** Ends the watch and all fetches. First look-ups that are pending fail. */
    @Override
    public void close() {
        closed = true;
        sweeping.cancel(false);
        feeds.forEach(WatchFeed::close);
        entries.values().forEach(CachedService::close);
    }
}
