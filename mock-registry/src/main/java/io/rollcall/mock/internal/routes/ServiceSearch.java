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
    private final String text;
    private Map<String, Result> results = new HashMap<>();

    /** @param text the search string, or an empty string to match all services */
    ServiceSearch(InstanceQueries store, String text) {
        this.store = store;
        this.text = text.strip().toLowerCase(Locale.ROOT);
    }

    private record Result(long revision, boolean found) {}

    List<RegisteredService> among(List<RegisteredService> services) {
        if (text.isEmpty()) {
            return services;
        }
        Map<String, Result> before = results;
        results = new HashMap<>();
        return services.stream()
                .filter(service -> {
                    Result known = before.get(service.name());
                    Result result = known != null && known.revision == service.revision()
                            ? known
                            : new Result(service.revision(), isIn(service.name()) || isInInstances(service.name()));
                    results.put(service.name(), result);
                    return result.found;
                })
                .toList();
    }

    private boolean isInInstances(String service) {
        Snapshot snapshot = store.snapshot(service);
        return snapshot.instances().stream().anyMatch(this::isIn)
                || (!snapshot.suspects().isEmpty() && isIn("suspect"));
    }

    private boolean isIn(RegisteredInstance instance) {
        return isIn(instance.id())
                || isIn(address(instance))
                || isIn(instance.status().name())
                || instance.metadata().entrySet().stream()
                        .anyMatch(entry -> isIn(entry.getKey() + "=" + entry.getValue()));
    }

    /** Formats the address as the web UI displays it. */
    private static String address(RegisteredInstance instance) {
        String host = instance.ip().indexOf(':') < 0 ? instance.ip() : "[" + instance.ip() + "]";
        return (instance.secure() ? "https://" : "") + host + ":" + instance.port();
    }

    private boolean isIn(String value) {
        return value.toLowerCase(Locale.ROOT).contains(text);
    }
}
