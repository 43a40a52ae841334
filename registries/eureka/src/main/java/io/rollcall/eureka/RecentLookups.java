package io.rollcall.eureka;

import io.rollcall.model.InstanceStatus;
import io.rollcall.registry.internal.view.RecentlyUsed;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
            runningLookups.remove(service);
        }
    }

    boolean isRunning(String service) {
        return runningLookups.contains(service);
    }

    private synchronized void recordFirstLookup(String service, List<JsonNode> instances) {
        lookups.put(service, new Lookup(toListings(instances), Timestamp.now(clock)));
    }

    /** Records a later response for the service's URL, so that removed instances are no longer expected. */
    synchronized void recordLaterLookup(String service, List<JsonNode> instances) {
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
