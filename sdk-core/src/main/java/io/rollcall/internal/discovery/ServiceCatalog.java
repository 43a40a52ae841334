package io.rollcall.internal.discovery;

import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Lists the services of all registries that are used for discovery. This class is thread-safe. */
public final class ServiceCatalog {
    private final List<DiscoverySource> sources;
    private final Map<RegistryBackend, List<String>> lastNames = new ConcurrentHashMap<>();
    private volatile boolean anyFailed;

    /**
     * Creates a catalog for {@code sources}, which starts with the primary registry and ends with the fallback, if any.
     */
    public ServiceCatalog(List<DiscoverySource> sources) {
        this.sources = List.copyOf(sources);
    }

    /**
     * Fetches the sorted names of all services. The fallback is queried only if another registry fails. A registry that
     * fails contributes its last names, because its instances also stay in use.
     *
     * @throws RegistryException if no registry responds
     */
    public List<String> fetchNames() {
        Set<String> names = new TreeSet<>();
        List<RegistryException> failures = new ArrayList<>();
        for (DiscoverySource source : sources) {
            if (source.isFallback() && failures.isEmpty()) {
                continue;
            }
            try {
                List<String> currentNames = source.registry().services();
                lastNames.put(source.registry(), currentNames);
                names.addAll(currentNames);
            } catch (RegistryException e) {
                failures.add(e);
                names.addAll(lastNames.getOrDefault(source.registry(), List.of()));
            }
        }
        anyFailed = !failures.isEmpty();
        if (failures.size() == sources.size()) {
            throw failures.get(0);
        }
        return List.copyOf(names);
    }

    /** Returns whether a registry failed during the last {@link #fetchNames()}. */
    public boolean hasFailedRegistry() {
        return anyFailed;
    }
}
