package io.rollcall.spring.internal.call;

import io.rollcall.Rollcall;
import java.util.Locale;

/**
 * Handles the upper-case service ids of Eureka's client. A gateway builds its public URLs and its {@code lb://} routes
 * from these ids, so Rollcall's discovery clients report the same ids while the primary registry is Eureka.
 */
public final class EurekaNames {
    private EurekaNames() {}

    /** Returns whether the primary registry is Eureka. */
    public static boolean areUsed(Rollcall rollcall) {
        return RegistryKind.ofPrimary(rollcall) == RegistryKind.EUREKA;
    }

    /**
     * Returns the name of the watched service whose upper-case id is {@code id}, or else {@code id} itself. An
     * additional registry may be case-sensitive, and would find no instances under the upper-case id.
     */
    public static String resolveService(Rollcall rollcall, String id) {
        if (!areUsed(rollcall)) {
            return id;
        }
        return rollcall.watchedServices().stream()
                .filter(name ->
                        !name.equals(id) && name.toUpperCase(Locale.ROOT).equals(id))
                .findFirst()
                .orElse(id);
    }
}
