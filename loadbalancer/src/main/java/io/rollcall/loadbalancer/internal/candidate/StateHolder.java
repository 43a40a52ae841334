package io.rollcall.loadbalancer.internal.candidate;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds one lazily created object of each type. There are only a few types, so a linked list is enough.
 *
 * <p><em>Concurrency:</em> any thread may read the objects. An object is created under this holder's monitor.
 */
final class StateHolder {
    private volatile @Nullable Entry head;

    private record Entry(
            Class<?> type, Object state, @Nullable Entry next) {}

    /** Returns the object for {@code type}. If there is none, {@code factory} creates the object. */
    public <T> T get(Class<T> type, Supplier<T> factory) {
        Entry entry = find(type);
        return type.cast((entry != null ? entry : findOrCreate(type, factory)).state());
    }

    private @Nullable Entry find(Class<?> type) {
        Entry entry = head;
        while (entry != null && entry.type() != type) {
            entry = entry.next();
        }
        return entry;
    }

    private synchronized Entry findOrCreate(Class<?> type, Supplier<?> factory) {
        Entry entry = find(type);
        if (entry == null) {
            entry = new Entry(type, factory.get(), head);
            head = entry;
        }
        return entry;
    }
}
