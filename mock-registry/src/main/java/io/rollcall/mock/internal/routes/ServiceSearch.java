package io.rollcall.mock.internal.routes;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.internal.store.InstanceQueries;
import io.rollcall.mock.internal.store.Snapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Implements the web UI's search over service names and instance IDs, addresses, statuses and metadata. Results are
 * cached until a service changes. Not thread-safe.
 */
final class ServiceSearch {
    private final InstanceQueries store;
    private final String query;
    private Map<String, Result> results = new HashMap<>();

    /** @param query the search string, or an empty string to match all services */
    ServiceSearch(InstanceQueries store, String query) {
        this.store = store;
        this.query = query.strip().toLowerCase(Locale.ROOT);
    }

    private record Result(long revision, boolean found) {}

    List<RegisteredService> filter(List<RegisteredService> services) {
        if (query.isEmpty()) {
            return services;
        }
        Map<String, Result> previousResults = results;
        results = new HashMap<>();
        return services.stream()
                .filter(service -> {
                    Result cachedResult = previousResults.get(service.name());
                    Result result = cachedResult != null && cachedResult.revision == service.revision()
                            ? cachedResult
                            : new Result(
                                    service.revision(), matches(service.name()) || matchesAnyInstance(service.name()));
                    results.put(service.name(), result);
                    return result.found;
                })
                .toList();
    }

    private boolean matchesAnyInstance(String service) {
        Snapshot snapshot = store.snapshot(service);
        return snapshot.instances().stream().anyMatch(this::matches)
                || (!snapshot.suspects().isEmpty() && matches("suspect"));
    }

    private boolean matches(RegisteredInstance instance) {
        return matches(instance.id())
                || matches(address(instance))
                || matches(instance.status().name())
                || instance.metadata().entrySet().stream()
                        .anyMatch(entry -> matches(entry.getKey() + "=" + entry.getValue()));
    }

    /** Formats the address as the web UI displays it. */
    private static String address(RegisteredInstance instance) {
        String host = instance.ip().indexOf(':') < 0 ? instance.ip() : "[" + instance.ip() + "]";
        return (instance.secure() ? "https://" : "") + host + ":" + instance.port();
    }

    private boolean matches(String value) {
        return value.toLowerCase(Locale.ROOT).contains(query);
    }
}
