package io.rollcall.rules;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The zone and id of the application that loads a rule document. Rules take these values from the identity, so
 * applications in different zones can share one document. This record is immutable and thread-safe.
 *
 * @param zone the caller's zone, or null if unknown
 * @param id a unique name for the caller, preferably its instance id, or null if unknown
 * @since 0.1
 */
public record CallerIdentity(
        @Nullable String zone, @Nullable String id) {
    private static final CallerIdentity UNKNOWN = new CallerIdentity(null, null);

    /**
     * Returns an identity without a zone or id. With this identity, the rule document itself must specify any zone or
     * id that its rules need.
     */
    public static CallerIdentity unknown() {
        return UNKNOWN;
    }

    /** Returns the identity of a caller in {@code zone}. */
    public static CallerIdentity ofZone(String zone) {
        return new CallerIdentity(Objects.requireNonNull(zone), null);
    }

    /** Returns a copy of this identity with the given id. */
    public CallerIdentity named(String id) {
        return new CallerIdentity(zone, Objects.requireNonNull(id));
    }
}
