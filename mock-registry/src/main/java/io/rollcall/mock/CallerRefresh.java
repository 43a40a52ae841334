package io.rollcall.mock;

import java.lang.reflect.Method;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Hands lists of instances to each {@code Rollcall} in this JVM that is connected to a registry. The registry shares no
 * class with the SDK, so it looks up one method by name. See ADR 7. Threadsafe.
 */
final class CallerRefresh {
    private static final @Nullable Method REFRESH_ALL = find();

    private CallerRefresh() {}

    private static @Nullable Method find() {
        try {
            return Class.forName("io.rollcall.internal.refresh.LocalCaller")
                    .getMethod("refreshAll", Set.class, Function.class, boolean.class);
        } catch (ClassNotFoundException withoutSdk) {
            return null;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(
                    "rollcall-mock-registry does not match rollcall-sdk-core. Next: use the same version of both.", e);
        }
    }

    /**
     * Returns when the callers use the lists.
     *
     * @param lists returns the JSON list of a service, or null to leave the service as it is
     * @param reset whether the callers also discard what they have learned from calls
     */
    static void run(URI registry, Function<String, byte @Nullable []> lists, boolean reset) {
        if (REFRESH_ALL == null) {
            return;
        }
        Set<String> urls = new HashSet<>(List.of(registry.toString()));
        if (registry.getHost().equals("127.0.0.1")) {
            urls.add(registry.getScheme() + "://localhost:" + registry.getPort());
        }
        try {
            REFRESH_ALL.invoke(null, urls, lists, reset);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Failed to refresh the callers of " + registry, e);
        }
    }
}
