package io.rollcall.registry.internal.view;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.registry.ServiceView;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects when a registry such as Consul or etcd has lost or replaced its data. The registry's index normally only
 * increases. The index decreases if a server restarts without its data directory or restores a snapshot. This class
 * counts such data losses for each service. The count is called the incarnation, and has the values {@code "0"},
 * {@code "1"} and so on.
 *
 * <p>A lower index can also come from a server that lags behind. This class therefore assumes a data loss only after a
 * consistent read has confirmed the lower index.
 *
 * <p>This class is thread-safe. It tracks the 10,000 most recently queried services.
 */
public final class Incarnations {
    @GuardedBy("this")
    private final Map<String, HighestIndex> highestIndexes = new RecentlyUsed<>();

    /**
     * The highest index seen for a service since the registry last lost its data.
     *
     * @param incarnation the number of data losses detected so far
     * @since 0.1
     */
    public record HighestIndex(int incarnation, long index) {
        private static final HighestIndex NONE = new HighestIndex(0, 0);

        public String id() {
            return Integer.toString(incarnation);
        }

        private HighestIndex raisedTo(long newIndex) {
            return new HighestIndex(incarnation, Math.max(index, newIndex));
        }
    }

    /** Returns the highest index seen for {@code service}. Call this method before sending a query. */
    public synchronized HighestIndex of(String service) {
        return highestIndexes.getOrDefault(service, HighestIndex.NONE);
    }

    /**
     * Records the revision of {@code knownView}, and returns the highest index seen for {@code service}. That view may
     * come from another endpoint of the registry.
     */
    public synchronized HighestIndex of(String service, @Nullable ServiceView knownView) {
        if (knownView != null) {
            int incarnation = parseIncarnation(knownView.incarnation());
            HighestIndex highestIndex = highestIndexes.get(service);
            if (highestIndex == null || incarnation > highestIndex.incarnation) {
                highestIndexes.put(service, new HighestIndex(incarnation, knownView.revision()));
            } else if (incarnation == highestIndex.incarnation) {
                highestIndexes.put(service, highestIndex.raisedTo(knownView.revision()));
            }
        }
        return of(service);
    }

    /**
     * Records that the registry has probably lost the data of {@code service}. Call this method if the loss was
     * inferred without an index, as in {@link io.rollcall.registry.support.TimedViews}.
     */
    public synchronized void recordRestart(String service) {
        HighestIndex highestIndex = of(service);
        highestIndexes.put(service, new HighestIndex(highestIndex.incarnation + 1, highestIndex.index));
    }

    private static int parseIncarnation(@Nullable String incarnation) {
        return incarnation != null && incarnation.matches("[0-9]{1,9}") ? Integer.parseInt(incarnation) : 0;
    }

    /**
     * Checks the index of a response for a data loss, and returns the value for {@link ServiceView#incarnation()}.
     *
     * @param baseline the highest index seen before the query was sent
     * @param consistent whether the query was a consistent read
     * @return the number of data losses before this response, or null if the caller must repeat the query as a
     *     consistent read
     */
    public synchronized @Nullable String incarnation(
            String service, long index, HighestIndex baseline, boolean consistent) {
        HighestIndex latestIndex = of(service);
        boolean decreased = index < baseline.index;
        if (decreased && !consistent) {
            return null;
        }
        if (latestIndex.incarnation != baseline.incarnation) {
            // Another thread detected a data loss while this query was running. If this response still has the old,
            // high index, it shows the data from before the loss.
            return decreased ? latestIndex.id() : baseline.id();
        }
        HighestIndex updatedIndex =
                decreased ? new HighestIndex(latestIndex.incarnation + 1, index) : latestIndex.raisedTo(index);
        highestIndexes.put(service, updatedIndex);
        return updatedIndex.id();
    }
}
