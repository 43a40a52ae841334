package io.rollcall.spring.cloud;

import io.rollcall.Rollcall;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the name of a service that the registry has lost for as long as Rollcall still calls its instances. A gateway
 * would otherwise remove a route that works.
 *
 * <p>This class is thread-safe. It neither blocks nor starts a lookup.
 */
final class RetainedNames {
    /**
     * How long a name stays although none of its instances is retained. The names may be newer than the cached
     * instances. Without this limit, a name would stay permanently after a revoked permission or a change of its case.
     */
    static final Duration MAX_LOOKUP_LAG = Duration.ofSeconds(30);

    private final Rollcall rollcall;
    private final TimeSource time;
    private final Map<String, Long> unlistedSinceNanos = new HashMap<>();
    private List<String> previousNames = List.of();

    RetainedNames(Rollcall rollcall, TimeSource time) {
        this.rollcall = rollcall;
        this.time = time;
    }

    /** Returns the sorted {@code listedNames}, together with the earlier names that are still retained. */
    synchronized List<String> addTo(List<String> listedNames) {
        Set<String> names = new TreeSet<>(listedNames);
        List<String> retainedNames = previousNames.stream()
                .filter(name -> !names.contains(name) && isRetained(name))
                .toList();
        unlistedSinceNanos.keySet().retainAll(retainedNames);
        names.addAll(retainedNames);
        previousNames = List.copyOf(names);
        return previousNames;
    }

    private boolean isRetained(String name) {
        long now = time.nanoTime();
        boolean mayLag = now - unlistedSinceNanos.computeIfAbsent(name, key -> now) < MAX_LOOKUP_LAG.toNanos();
        return rollcall.watchedServices().stream()
                .filter(name::equalsIgnoreCase) // Eureka's users write names in upper case.
                .map(rollcall::service)
                .flatMap(service -> service.cachedSnapshot().stream())
                .anyMatch(snapshot -> !snapshot.instances().isEmpty()
                        && (mayLag || !snapshot.unconfirmed().retained().isEmpty()));
    }
}
