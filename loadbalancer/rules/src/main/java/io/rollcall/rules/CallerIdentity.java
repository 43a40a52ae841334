package io.rollcall.rules;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the application that loads a rule document. The identity supplies the caller's zone and id, so that many
 * callers can share one document. This record is immutable and thread-safe.
 *
 * @param zone the caller's zone, or null if unknown
 * @param id a unique name for the caller, preferably its instance id, or null if unknown
 * @since 0.1
 */
public record CallerIdentity(
        @Nullable String zone, @Nullable String id) {
    private static final CallerIdentity UNKNOWN = new CallerIdentity(null, null);

    /** Returns an identity without a zone or id. A rule that needs the zone or id must then specify it explicitly. */
    public static CallerIdentity unknown() {
        return UNKNOWN;
    }

    /** Returns the identity of a caller in {@code zone}. */
    public static CallerIdentity in(String zone) {
        return new CallerIdentity(Objects.requireNonNull(zone), null);
    }

    /** Returns a copy of this identity with the given id. */
    public CallerIdentity named(String id) {
        return new CallerIdentity(zone, Objects.requireNonNull(id));
    }
}
