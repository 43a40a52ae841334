package io.rollcall.loadbalancer.strategy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches the lookup tables for the last two sets of instances. When an ejected instance returns, the table from before
 * the ejection can thus be reused. A table depends only on instance ids, weights and options, so a change of metadata
 * needs no new table. A table holds no reference to instances.
 *
 * <p><em>Concurrency:</em> thread-safe. The cache is used during compilation, and never by a pick.
 */
final class TableCache {
    private static final int MAX_TABLES = 2;

    @GuardedBy("this")
    private List<Entry> entries = List.of();

    static TableCache of(Candidates candidates) {
        return candidates.keep(TableCache.class, TableCache::new);
    }

    /**
     * Returns the cached table for these instances, and builds the table on a cache miss.
     *
     * @param type the class of the table
     * @param options the strategy options on which the table depends
     */
    synchronized <T> T get(Class<T> type, Object options, String[] ids, double[] weights, Supplier<T> factory) {
        Entry entry = entries.stream()
                .filter(e -> type.isInstance(e.table) && e.isFor(options, ids, weights))
                .findFirst()
                .orElseGet(() -> new Entry(options, ids, weights, factory.get()));
        entries = Stream.concat(Stream.of(entry), entries.stream().filter(e -> e != entry))
                .limit(MAX_TABLES)
                .toList();
        return type.cast(entry.table);
    }

    /** Returns the most recently used table, or null if the cache is empty. */
    synchronized @Nullable Object latestTable() {
        return entries.isEmpty() ? null : entries.get(0).table;
    }

    private record Entry(Object options, String[] ids, double[] weights, Object table) {
        boolean isFor(Object otherOptions, String[] otherIds, double[] otherWeights) {
            return options.equals(otherOptions) && Arrays.equals(weights, otherWeights) && Arrays.equals(ids, otherIds);
        }
    }
}
