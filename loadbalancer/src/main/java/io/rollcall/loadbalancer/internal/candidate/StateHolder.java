package io.rollcall.loadbalancer.internal.candidate;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds one lazily created object. The caller chooses the object's type.
 *
 * <p><em>Concurrency:</em> any thread may read the object. The object is created under this holder's monitor.
 */
final class StateHolder {
    private volatile @Nullable Object held;

    /** Returns the held object. If it is missing or has another type, {@code initial} creates a replacement. */
    public <T> T of(Class<T> type, Supplier<T> initial) {
        Object known = held;
        return type.isInstance(known) ? type.cast(known) : getOrCreate(type, initial);
    }

    private synchronized <T> T getOrCreate(Class<T> type, Supplier<T> initial) {
        Object known = held;
        if (type.isInstance(known)) {
            return type.cast(known);
        }
        T made = initial.get();
        held = made;
        return made;
    }
}
