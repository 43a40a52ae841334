package io.rollcall.registry;

import io.rollcall.model.Experimental;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Holds the state that all endpoints of one registry share. The SDK creates one backend for each URL and fails over
 * between the backends. A restart or a write that one backend has seen must therefore be known to the other backends.
 *
 * <p>Most backends never use this class, because {@link io.rollcall.registry.support.TimedViews#of} does. A shared
 * object must be thread-safe. It must not contain the options, credentials or connections of one URL.
 *
 * <p>This class is thread-safe.
 *
 * @since 0.1
 */
@Experimental
public final class RegistryScope {
    /** The scope of a backend that stands alone. It stores nothing. */
    static final RegistryScope NONE = new RegistryScope();

    private final Map<Class<?>, Object> objects = new HashMap<>();

    /** Creates an empty scope. The SDK creates one scope for each registry. */
    public RegistryScope() {}

    /**
     * Returns the registry's object of the given type, which {@code factory} creates on first use. Call this method
     * once, when the backend is created. The scope of {@link BackendContext#of} shares nothing, and always calls the
     * factory.
     */
    public synchronized <T> T get(Class<T> type, Supplier<T> factory) {
        if (this == NONE) {
            return factory.get();
        }
        // The factory may call this method too, which computeIfAbsent does not allow.
        T object = type.cast(objects.get(type));
        if (object == null) {
            object = factory.get();
            objects.put(type, object);
        }
        return object;
    }
}
