package io.rollcall.loadbalancer.internal.candidate;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds one lazily created object. The caller chooses the object's type.
 *
 * <p><em>Concurrency:</em> any thread may read the object. The object is created under this holder's monitor.
 */
final class StateHolder {
    private volatile @Nullable Object state;

    /** Returns the held object. If it is missing or has another type, {@code factory} creates a replacement. */
    public <T> T get(Class<T> type, Supplier<T> factory) {
        Object currentState = state;
        return type.isInstance(currentState) ? type.cast(currentState) : getOrCreate(type, factory);
    }

    private synchronized <T> T getOrCreate(Class<T> type, Supplier<T> factory) {
        Object currentState = state;
        if (type.isInstance(currentState)) {
            return type.cast(currentState);
        }
        T newState = factory.get();
        state = newState;
        return newState;
    }
}
