package io.rollcall.mock.internal.store;

import io.rollcall.mock.instance.RegisteredInstance;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The incremental changes to one service between two revisions. Immutable.
 *
 * @param baseRevision the revision that the changes apply to
 * @param removed the removed instances, sorted by ID
 */
public record ServiceChanges(
        String serviceName,
        long revision,
        long baseRevision,
        List<RegisteredInstance> instances,
        Set<String> suspects,
        List<Removed> removed,
        long size,
        Rendered rendered)
        implements ServiceState {
    /**
     * An instance that was removed.
     *
     * @param reason the reason for the removal, or null if the registry no longer knows the reason
     */
    public record Removed(String id, Departure.@Nullable Reason reason) {}
}
