package io.rollcall.registry.internal.view;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A map that evicts the least recently used entry, so that externally supplied keys cannot exhaust the memory. This
 * class is not thread-safe.
 */
public final class RecentlyUsed<K, V> extends LinkedHashMap<K, V> {
    private final int maxSize;

    /** Creates an empty map that holds up to 10,000 entries. */
    public RecentlyUsed() {
        this(10_000);
    }

    /** Creates an empty map that holds up to {@code maxSize} entries. */
    public RecentlyUsed(int maxSize) {
        super(16, 0.75f, true);
        this.maxSize = maxSize;
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > maxSize;
    }
}
