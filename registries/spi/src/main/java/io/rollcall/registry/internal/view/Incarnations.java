package io.rollcall.registry.internal.view;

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
    private final Map<String, HighestIndex> marks = new RecentlyUsed<>();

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

        private HighestIndex raisedTo(long other) {
            return new HighestIndex(incarnation, Math.max(index, other));
        }
    }

    /** Returns the highest index seen for {@code service}. Call this method before sending a query. */
    public synchronized HighestIndex of(String service) {
        return marks.getOrDefault(service, HighestIndex.NONE);
    }

    /**
     * Records the revision of {@code known}, and returns the highest index seen for {@code service}. The {@code known}
     * view may come from another endpoint of the registry.
     */
    public synchronized HighestIndex of(String service, @Nullable ServiceView known) {
        if (known != null) {
            int incarnation = numberOf(known.incarnation());
            HighestIndex mark = marks.get(service);
            if (mark == null || incarnation > mark.incarnation) {
                marks.put(service, new HighestIndex(incarnation, known.revision()));
            } else if (incarnation == mark.incarnation) {
                marks.put(service, mark.raisedTo(known.revision()));
            }
        }
        return of(service);
    }

    /**
     * Records that the registry has probably lost the data of {@code service}. Call this method if the loss was
     * inferred without an index, as in {@link io.rollcall.registry.support.TimedViews}.
     */
    public synchronized void recordRestart(String service) {
        HighestIndex mark = of(service);
        marks.put(service, new HighestIndex(mark.incarnation + 1, mark.index));
    }

    private static int numberOf(@Nullable String incarnation) {
        return incarnation != null && incarnation.matches("[0-9]{1,9}") ? Integer.parseInt(incarnation) : 0;
    }

    /**
     * Checks the index of a response for a data loss, and returns the value for {@link ServiceView#incarnation()}.
     *
     * @param before the highest index seen before the query was sent
     * @param consistent whether the query was a consistent read
     * @return the number of data losses before this response, or null if the caller must repeat the query as a
     *     consistent read
     */
    public synchronized @Nullable String incarnation(
            String service, long index, HighestIndex before, boolean consistent) {
        HighestIndex now = of(service);
        boolean fell = index < before.index;
        if (fell && !consistent) {
            return null;
        }
        if (now.incarnation != before.incarnation) {
            // Another thread detected a data loss while this query was running. If this response still has the old,
            // high index, it shows the data from before the loss.
            return fell ? now.id() : before.id();
        }
        HighestIndex after = fell ? new HighestIndex(now.incarnation + 1, index) : now.raisedTo(index);
        marks.put(service, after);
        return after.id();
    }
}
