package io.rollcall.dns;

import io.rollcall.random.Randomness;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.watch.PollingWatch;
import io.rollcall.registry.internal.watch.WatchEvents;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The poll of a DNS watch, which looks up each service again when its TTL has expired. A failed lookup does not affect
 * the other services, but the watch ends if all lookups fail. This class is not thread-safe. Only the watch thread uses
 * it.
 */
final class DueServices implements PollingWatch.Poll {
    /**
     * The maximum interval between lookups, regardless of the TTL. A caching resolver absorbs the additional queries.
     */
    private static final Duration MOST = Duration.ofSeconds(30);

    private final Lookups lookups;
    private final long leastNanos;
    private final TimeSource time;
    private final List<Followed> services;
    private final Randomness randomness = Randomness.perThread();

    /**
     * Creates a poll.
     *
     * @param least the minimum time between two queries for a service
     */
    DueServices(Lookups lookups, Duration least, TimeSource time, Set<String> services) {
        this.lookups = lookups;
        this.leastNanos = least.toNanos();
        this.time = time;
        this.services = services.stream()
                .sorted()
                .map(name -> new Followed(name, time.nanoTime()))
                .toList();
    }

    private static final class Followed {
        private final String name;
        private long dueNanos;
        private @Nullable ServiceView view;

        private Followed(String name, long dueNanos) {
            this.name = name;
            this.dueNanos = dueNanos;
        }
    }

    private record Asked(Followed service, Lookups.Pending pending) {}

    @Override
    public void run(WatchEvents events) {
        long now = time.nanoTime();
        List<Asked> due = services.stream()
                .filter(service -> service.dueNanos - now <= 0)
                .map(service -> new Asked(service, lookups.start(service.name)))
                .toList();
        int failed = 0;
        for (Asked asked : due) {
            Followed service = asked.service;
            service.dueNanos = now + pause(0);
            try {
                ServiceView view = lookups.view(asked.pending, service.view);
                service.dueNanos = now + pause(lookups.ttl(asked.pending));
                if (view.isNewsAfter(service.view)) {
                    events.changed(view);
                } else {
                    events.confirmed(service.name);
                }
                service.view = view;
            } catch (RegistryException e) {
                if (++failed == services.size()) {
                    throw e;
                }
                events.serviceFailed(service.name, e);
            }
        }
    }

    /**
     * Returns the delay before the next lookup in nanoseconds. A jitter of 10% prevents clients from querying at the
     * same time.
     */
    private long pause(long ttlSeconds) {
        long nanos = TimeUnit.SECONDS.toNanos(Math.min(ttlSeconds, MOST.toSeconds()));
        return (long) (Math.max(nanos, leastNanos) * (0.9 + 0.2 * randomness.unit()));
    }
}
