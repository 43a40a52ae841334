package io.rollcall.mock.internal.routes;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.internal.store.InstanceQueries;
import io.rollcall.mock.internal.store.Snapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Implements the web UI's search over service names and instance IDs, addresses, statuses and metadata. An instance
 * must match every word, and {@code key=value} matches only a whole entry. Results are cached until a service changes.
 * Not thread-safe.
 */
final class ServiceSearch {
    private final InstanceQueries store;
    private final List<String> words;
    private Map<String, Result> results = new HashMap<>();

    /** @param query the search string, or an empty string to match all services */
    ServiceSearch(InstanceQueries store, String query) {
        this.store = store;
        this.words = query.isBlank()
                ? List.of()
                : Stream.of(query.strip().toLowerCase(Locale.ROOT).split("\\s+"))
                        .map(ServiceSearch::delimit)
                        .toList();
    }

    /** Adds the spaces that surround an entry in the searched text. The web UI does the same. */
    private static String delimit(String word) {
        return word.indexOf('=') < 1 ? word : " " + word + (word.endsWith("=") ? "" : " ");
    }

    private record Result(long revision, boolean found) {}

    List<RegisteredService> filter(List<RegisteredService> services) {
        if (words.isEmpty()) {
            return services;
        }
        Map<String, Result> previousResults = results;
        results = new HashMap<>();
        return services.stream()
                .filter(service -> {
                    Result cachedResult = previousResults.get(service.name());
                    Result result = cachedResult != null && cachedResult.revision == service.revision()
                            ? cachedResult
                            : new Result(service.revision(), matchesAnyInstance(service.name()));
                    results.put(service.name(), result);
                    return result.found;
                })
                .toList();
    }

    private boolean matchesAnyInstance(String service) {
        Snapshot snapshot = store.snapshot(service);
        return snapshot.instances().stream().anyMatch(instance -> matches(instance, snapshot.isSuspect(instance)));
    }

    private boolean matches(RegisteredInstance instance, boolean isSuspect) {
        StringJoiner text = new StringJoiner(" ", " ", " ");
        text.add(instance.serviceName()).add(instance.id()).add(address(instance));
        text.add(instance.status().name()).add(isSuspect ? "suspect" : "");
        text.add("weight=" + instance.metadata().getOrDefault("weight", "100"));
        instance.metadata().forEach((key, value) -> text.add(key + "=" + value));
        return words.stream().allMatch(text.toString().toLowerCase(Locale.ROOT)::contains);
    }

    /** Formats the address as the web UI displays it. */
    private static String address(RegisteredInstance instance) {
        String host = instance.ip().indexOf(':') < 0 ? instance.ip() : "[" + instance.ip() + "]";
        return (instance.secure() ? "https://" : "") + host + ":" + instance.port();
    }
}
