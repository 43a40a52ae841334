package io.rollcall.mock.internal.dialect.consul;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.internal.store.InstanceQueries;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Finds an instance by Consul service ID or check ID. Consul requests omit the service name, so this class scans all
 * services and caches the result. Thread-safe.
 */
final class InstanceLocator {
    private static final int MAX_CACHE_SIZE = 100_000;

    private final InstanceQueries store;
    private final BiPredicate<RegisteredInstance, String> hasName;
    /** An LRU cache, guarded by its own monitor. */
    private final Map<String, InstanceKey> cache = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, InstanceKey> eldest) {
            return size() > MAX_CACHE_SIZE;
        }
    };

    private record InstanceKey(String service, String id) {}

    InstanceLocator(InstanceQueries store, BiPredicate<RegisteredInstance, String> hasName) {
        this.store = store;
        this.hasName = hasName;
    }

    Optional<RegisteredInstance> find(String name) {
        Optional<RegisteredInstance> cachedInstance = findCached(name);
        return cachedInstance.isPresent() ? cachedInstance : search(name);
    }

    /** Looks up the instance in the cache only, without scanning. */
    Optional<RegisteredInstance> findCached(String name) {
        InstanceKey key;
        synchronized (cache) {
            key = cache.get(name);
        }
        return key == null
                ? Optional.empty()
                : store.find(key.service, key.id).filter(instance -> hasName.test(instance, name));
    }

    void addToCache(String name, String service, String id) {
        synchronized (cache) {
            cache.put(name, new InstanceKey(service, id));
        }
    }

    private Optional<RegisteredInstance> search(String name) {
        for (RegisteredService service : store.services()) {
            for (RegisteredInstance instance : store.snapshot(service.name()).instances()) {
                if (hasName.test(instance, name)) {
                    addToCache(name, instance.serviceName(), instance.id());
                    return Optional.of(instance);
                }
            }
        }
        synchronized (cache) {
            cache.remove(name);
        }
        return Optional.empty();
    }
}
