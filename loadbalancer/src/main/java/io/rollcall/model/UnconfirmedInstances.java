package io.rollcall.model;

import java.util.Set;

/**
 * The instances of a {@linkplain ServiceSnapshot snapshot} that have no recent heartbeat but may still be running. Each
 * instance appears in at most one set. This record is immutable and thread-safe.
 *
 * @param retained the ids of instances that Rollcall still uses although the registry no longer lists them as UP. This
 *     happens if the registry lost its data, or if too many leases expired together.
 * @param suspects the ids of instances that the registry still lists although their leases are overdue
 * @param dropped the ids of unconfirmed instances that refused a connection. These instances receive no calls until the
 *     registry confirms them.
 * @since 0.1
 */
public record UnconfirmedInstances(Set<String> retained, Set<String> suspects, Set<String> dropped) {
    /** The value for a snapshot in which all instances are confirmed. */
    public static final UnconfirmedInstances NONE = new UnconfirmedInstances(Set.of(), Set.of(), Set.of());

    /** Creates the record with unmodifiable copies of the sets. */
    public UnconfirmedInstances {
        retained = Set.copyOf(retained);
        suspects = Set.copyOf(suspects);
        dropped = Set.copyOf(dropped);
    }

    /** Returns whether the instance with this id still receives calls although it has no recent heartbeat. */
    public boolean isStillCalled(String id) {
        return retained.contains(id) || suspects.contains(id);
    }
}
