package io.rollcall.mock.internal.store;

import io.rollcall.mock.instance.RegisteredInstance;
import java.util.List;
import java.util.Set;

/**
 * The instances of one service at one revision. Immutable.
 *
 * @param departures the most recently removed instances, oldest first
 */
public record Snapshot(
        String serviceName,
        long revision,
        List<RegisteredInstance> instances,
        Set<String> suspects,
        List<Departure> departures,
        long size,
        Rendered rendered)
        implements ServiceState {
    /** Creates a snapshot with no instances or departures. */
    static Snapshot empty(String serviceName, long revision) {
        return new Snapshot(serviceName, revision, List.of(), Set.of(), List.of(), 0, new Rendered());
    }

    /** Returns an empty snapshot at the same revision. */
    public Snapshot empty() {
        return empty(serviceName, revision);
    }

    /** Returns a copy of this snapshot at revision 0. */
    public Snapshot stale() {
        return new Snapshot(serviceName, 0, instances, suspects, departures, size, new Rendered());
    }
}
