package io.rollcall.eureka;

import io.rollcall.model.InstanceStatus;
import io.rollcall.registry.internal.view.RecentlyUsed;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Remembers the instances that recent first lookups found. The first response for a service's URL is current, while the
 * {@link LocalCopy} comes from responses that Eureka may have cached earlier. All endpoints of a registry share one
 * object. This class is thread-safe.
 */
final class RecentLookups {
    /** By default, Eureka renews its response cache every 30 seconds, and a watch polls every 5 seconds. */
    private static final Duration MAX_CACHE_DELAY = Duration.ofSeconds(35);
    /** Less than one second, after which the SDK treats a registry that has delivered no list as unreachable. */
    private static final Duration MAX_LOOKUP_WAIT = Duration.ofMillis(500);

    private final TimeSource clock;
    private final Map<String, Lookup> lookups = new RecentlyUsed<>();
    private final Set<String> runningLookups = ConcurrentHashMap.newKeySet();

    private record Lookup(Set<Listing> listings, Timestamp time) {}

    /** The id is not enough, because the copy may show the instance while it was starting, or its predecessor. */
    private record Listing(String id, List<JsonNode> address, InstanceStatus status) {
        static Listing of(JsonNode json) {
            List<JsonNode> address = List.of(json.path("hostName"), json.path("port"), json.path("securePort"));
            return new Listing(InstanceInfo.id(json), address, InstanceInfo.status(json));
        }

        /** Also accepts the status UP, so that a cached lookup does not hide an instance that has become ready. */
        boolean isIn(Set<Listing> listings) {
            return listings.contains(this) || listings.contains(new Listing(id, address, InstanceStatus.UP));
        }
    }

    RecentLookups(TimeSource clock) {
        this.clock = clock;
    }

    /** Runs the request of a first lookup, and records and returns its instances. */
    List<JsonNode> runFirstLookup(String service, Supplier<List<JsonNode>> request) {
        runningLookups.add(service);
        try {
            List<JsonNode> instances = request.get();
            recordFirstLookup(service, instances);
            return instances;
        } finally {
            endFirstLookup(service);
        }
    }

    /**
     * Runs a later request for the service's URL, and returns its instances. Removed instances are no longer expected.
     */
    List<JsonNode> runLaterLookup(String service, Supplier<List<JsonNode>> request) {
        List<JsonNode> instances = request.get();
        recordLaterLookup(service, instances);
        return instances;
    }

    /**
     * Waits until the running first lookups of {@code services} have ended, because their responses are newer than the
     * copy. Returns earlier after {@link #MAX_LOOKUP_WAIT}, or if the thread is interrupted.
     */
    synchronized void awaitFirstLookups(Set<String> services) {
        List<String> awaitedServices =
                runningLookups.stream().filter(services::contains).toList();
        long deadlineNanos = clock.nanoTime() + MAX_LOOKUP_WAIT.toNanos();
        long remainingNanos = MAX_LOOKUP_WAIT.toNanos();
        try {
            while (remainingNanos > 0 && awaitedServices.stream().anyMatch(runningLookups::contains)) {
                TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
                remainingNanos = deadlineNanos - clock.nanoTime();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void endFirstLookup(String service) {
        runningLookups.remove(service);
        notifyAll();
    }

    private synchronized void recordFirstLookup(String service, List<JsonNode> instances) {
        lookups.put(service, new Lookup(toListings(instances), Timestamp.now(clock)));
    }

    private synchronized void recordLaterLookup(String service, List<JsonNode> instances) {
        lookups.computeIfPresent(service, (name, lookup) -> new Lookup(toListings(instances), lookup.time()));
    }

    /** Returns whether {@code copy} lacks an instance that a recent lookup of {@code service} found. */
    synchronized boolean isAheadOf(LocalCopy.Contents copy, String service) {
        Lookup lookup = lookups.get(service);
        if (lookup == null || lookup.time().hasElapsed(MAX_CACHE_DELAY)) {
            lookups.remove(service);
            return false;
        }
        Set<Listing> copiedListings = toListings(copy.parseInstances(service));
        return !lookup.listings().stream().allMatch(listing -> listing.isIn(copiedListings));
    }

    private static Set<Listing> toListings(List<JsonNode> instances) {
        return instances.stream().map(Listing::of).collect(Collectors.toSet());
    }
}
