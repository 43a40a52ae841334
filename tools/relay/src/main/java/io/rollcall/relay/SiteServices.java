package io.rollcall.relay;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.event.Subscription;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.InstanceSource;
import io.rollcall.model.ServiceInstance;
import io.rollcall.relay.StoredServices.Ended;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All services that the site has or asks for. A service is followed upstream from the first time that somebody asks for
 * it, or that an instance of it is to be registered there.
 *
 * <p><b>Concurrency.</b> Threadsafe. Whoever learns of a change only marks the service; the relay's one thread brings
 * it up to date.
 */
final class SiteServices implements InstanceSource {
    private static final Logger LOG = LoggerFactory.getLogger(SiteServices.class);
    static final int MOST_FOLLOWED = 10_000;
    /** Less than clients wait for a response. */
    private static final Duration LONGEST_LOAD = Duration.ofSeconds(1);

    private final Rollcall upstream;
    private final Forwarding above;
    private final @Nullable Forwarding beside;
    private final StoredServices stored;
    private final ScheduledExecutorService thread;
    private final int mostFollowed;
    private final CompletableFuture<MockRegistry> site = new CompletableFuture<>();
    private final Map<String, Followed> followed = new ConcurrentHashMap<>();
    private final Set<String> due = ConcurrentHashMap.newKeySet();
    /** Confined to the thread. */
    private final Map<String, SiteService> services = new HashMap<>();
    /** The instances of each service that have ended while it is listed upstream. Confined to the thread. */
    private final Map<String, Set<Ended>> ended;

    /** A service that is followed upstream. */
    private static final class Followed {
        final DiscoveredService service;
        /** Completes when the site lists what was found; fails if the first look-up has failed. */
        final CompletableFuture<Void> listed = new CompletableFuture<>();

        volatile boolean isKnown;
        volatile boolean hasFailed;
        volatile Subscription changes = () -> {};

        Followed(DiscoveredService service) {
            this.service = service;
        }

        /** Null as long as nothing is known. Never blocks. */
        @Nullable
        Collection<ServiceInstance> instances() {
            return isKnown ? service.instances() : null;
        }
    }

    /**
     * @param above registers the site's instances upstream
     * @param beside registers them at the other relay; null if there is none
     * @param stored what an earlier run has stored
     * @param thread the relay's own; it drops what comes after its end
     * @param mostFollowed the number of followed services from which those without an instance are forgotten
     */
    SiteServices(
            Rollcall upstream,
            Forwarding above,
            @Nullable Forwarding beside,
            StoredServices stored,
            ScheduledExecutorService thread,
            int mostFollowed) {
        this.upstream = upstream;
        this.above = above;
        this.beside = beside;
        this.stored = stored;
        this.ended = stored.read();
        this.thread = thread;
        this.mostFollowed = mostFollowed;
    }

    /**
     * Begins to list instances in the site's registry, and to forward what registers there. The services of the earlier
     * run are followed at once.
     */
    void start(MockRegistry registry, Duration heartbeat) {
        site.complete(registry);
        thread.execute(() -> List.copyOf(ended.keySet()).forEach(this::follow));
        thread.scheduleWithFixedDelay(this::runRound, 0, heartbeat.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public CompletionStage<?> load(String service) {
        Followed known = followed.get(service);
        if (known == null && followed.size() >= mostFollowed) {
            return CompletableFuture.completedFuture(null);
        }
        return (known == null ? follow(service) : known)
                .listed
                .copy()
                .completeOnTimeout(null, LONGEST_LOAD.toNanos(), TimeUnit.NANOSECONDS);
    }

    private Followed follow(String name) {
        Followed fresh = new Followed(upstream.service(name));
        Followed known = followed.putIfAbsent(name, fresh);
        if (known != null) {
            return known;
        }
        changed(name); // The site has to know that nothing is known yet.
        fresh.changes = fresh.service.onChange(change -> found(name, fresh, true));
        lookUp(name, fresh);
        thread.execute(() -> {
            if (ended.putIfAbsent(name, Set.of()) == null) {
                stored.write(ended);
            }
        });
        return fresh;
    }

    /** The first answer may be that there is no instance, which is no change. */
    private void lookUp(String name, Followed service) {
        service.service.ready().whenComplete((snapshot, failure) -> found(name, service, failure == null));
    }

    private void found(String name, Followed service, boolean isKnown) {
        if (isKnown) {
            service.isKnown = true;
        } else {
            service.hasFailed = true;
        }
        changed(name);
    }

    @Override
    public void changed(String service) {
        if (due.add(service)) {
            thread.execute(() -> refresh(service));
        }
    }

    /** Must not throw, or no round would follow. */
    private void runRound() {
        try {
            refreshAll();
        } catch (RuntimeException | Error e) {
            LOG.warn("The services of this site were not all checked; that is done with the next heartbeat.", e);
        }
    }

    /** Instances move to the other relay, and come from it, without a change here. */
    private void refreshAll() {
        boolean isFull = followed.size() >= mostFollowed;
        followed.forEach((name, service) -> {
            if (service.hasFailed && !service.isKnown) {
                lookUp(name, service);
            } else if (isFull) {
                forgetIfAbsent(name, service);
            }
        });
        Set<String> all = new TreeSet<>(services.keySet());
        all.addAll(due);
        site.join().services().forEach(service -> all.add(service.name()));
        all.forEach(this::refresh);
        stored.writeIfMissed(ended);
    }

    /** Names that nobody has, such as misspelt ones, would keep other services out, also after a restart. */
    private void forgetIfAbsent(String name, Followed service) {
        SiteService inSite = services.get(name);
        Collection<ServiceInstance> listed = service.instances();
        if (inSite != null && inSite.isEmpty() && listed != null && listed.isEmpty()) {
            service.changes.close();
            services.remove(name);
            ended.remove(name);
            followed.remove(name);
        }
    }

    private void refresh(String name) {
        if (!site.isDone()) {
            return; // The start refreshes what is due.
        }
        due.remove(name);
        try {
            SiteService service = services.computeIfAbsent(
                    name, unknown -> new SiteService(name, ended.getOrDefault(name, Set.of())));
            Followed listed = followed.get(name);
            Collection<ServiceInstance> upstream = listed == null ? List.of() : listed.instances();
            service.refresh(site.join(), upstream, above, beside);
            if (listed != null) {
                Set<Ended> now = service.ended();
                if (!now.equals(ended.put(name, now))) {
                    stored.write(ended);
                }
                if (upstream != null) {
                    listed.listed.complete(null);
                } else if (listed.hasFailed) {
                    listed.listed.completeExceptionally(new TimeoutException(name + " could not be looked up"));
                }
            } else if (service.isEmpty()) {
                services.remove(name);
            } else if (above.concerns(name)) {
                follow(name); // An operator upstream may have a word for the site's instances.
            }
        } catch (RuntimeException | Error e) {
            LOG.warn("{} is not up to date; it is tried again with the next heartbeat.", name, e);
        }
    }
}
