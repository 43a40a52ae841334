package io.rollcall.mock;

import java.lang.reflect.Method;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes instance lists directly to the registry's {@code Rollcall} clients in this JVM, without HTTP. This class uses
 * reflection because the mock registry does not depend on the SDK (see docs/project/decisions.md). Thread-safe.
 */
final class CallerRefresh {
    private static final @Nullable Method REFRESH_ALL = findRefreshMethod();

    private CallerRefresh() {}

    private static @Nullable Method findRefreshMethod() {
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
     * Updates the clients, and blocks until they use the new instance lists.
     *
     * @param lists a function that returns the instances of a service as JSON, or null to skip the service
     * @param reset whether the clients also reset their call statistics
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
