package io.rollcall.mock.internal.routes;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.internal.store.InstanceQueries;
import io.rollcall.mock.internal.store.Snapshot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements the web UI's search over service names and instance IDs, addresses, statuses and metadata. An instance
 * must match every word. A word matches a part of one of these values, or of a metadata key. {@code key=value} matches
 * a whole entry, even if the value has spaces, and {@code key=} any entry with that key. Results are cached until a
 * service changes. Not thread-safe.
 */
final class ServiceSearch {
    private static final Pattern SPACES = Pattern.compile("\\s+");

    private final InstanceQueries store;
    private final List<String> words;
    private Map<String, Result> results = new HashMap<>();

    /** @param query the search string, or an empty string to match all services */
    ServiceSearch(InstanceQueries store, String query) {
        this.store = store;
        this.words = split(query);
    }

    private static List<String> split(String text) {
        return text.isBlank() ? List.of() : List.of(SPACES.split(text.strip().toLowerCase(Locale.ROOT)));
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
                            : new Result(
                                    service.revision(),
                                    findInstances(store.snapshot(service.name()))
                                            .findAny()
                                            .isPresent());
                    results.put(service.name(), result);
                    return result.found;
                })
                .toList();
    }

    /** Returns the IDs of the matching instances, or null without a search. */
    @Nullable
    List<String> findIds(Snapshot snapshot) {
        return words.isEmpty()
                ? null
                : findInstances(snapshot).map(RegisteredInstance::id).toList();
    }

    private Stream<RegisteredInstance> findInstances(Snapshot snapshot) {
        return snapshot.instances().stream().filter(instance -> matches(instance, snapshot.isSuspect(instance)));
    }

    private boolean matches(RegisteredInstance instance, boolean isSuspect) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.putIfAbsent("weight", "100");
        List<String> values = new ArrayList<>(List.of(instance.serviceName(), instance.id(), address(instance)));
        values.add(instance.status().name());
        values.add(isSuspect ? "suspect" : "");
        List<List<String>> entries = new ArrayList<>();
        metadata.forEach((key, value) -> {
            values.addAll(List.of(key, value));
            entries.add(split(key + "=" + value));
            entries.add(split(key + "="));
        });
        values.replaceAll(value -> value.toLowerCase(Locale.ROOT));
        return coversAllWords(values, entries);
    }

    /** An entry can cover several words, so this method tracks each position up to which all words have matched. */
    private boolean coversAllWords(List<String> values, List<List<String>> entries) {
        BitSet positions = new BitSet();
        positions.set(0);
        for (int i = 0; i >= 0 && i < words.size(); i = positions.nextSetBit(i + 1)) {
            String word = words.get(i);
            if (values.stream().anyMatch(value -> value.contains(word))) {
                positions.set(i + 1);
            }
            for (List<String> entry : entries) {
                int end = i + entry.size();
                if (end <= words.size() && words.subList(i, end).equals(entry)) {
                    positions.set(end);
                }
            }
        }
        return positions.get(words.size());
    }

    /** Formats the address as the web UI displays it. */
    private static String address(RegisteredInstance instance) {
        String host = instance.ip().indexOf(':') < 0 ? instance.ip() : "[" + instance.ip() + "]";
        return (instance.secure() ? "https://" : "") + host + ":" + instance.port();
    }
}
