package io.rollcall.registry.internal.view;

import io.rollcall.registry.ServiceView;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects when a registry such as Consul or etcd has lost or replaced its data. The registry's index normally only
 * increases. The index decreases if a server restarts without its data directory or restores a snapshot. Each decrease
 * starts a new incarnation of the service, numbered {@code "0"}, {@code "1"} and so on.
 *
 * <p>A lagging server also returns a lower index. A consistent read must therefore confirm each decrease.
 *
 * <p>This class is thread-safe. It tracks the 10,000 most recently queried services.
 */
public final class Incarnations {
    private final Map<String, HighestIndex> marks = new RecentlyUsed<>();

    /**
     * The highest index seen for a service in its current incarnation.
     *
     * @param incarnation the incarnation number, starting at 0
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
     * Returns the highest index seen for {@code service}, including the revision of {@code known}. The view may come
     * from the backend of another endpoint.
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

    /** Starts a new incarnation of {@code service} because all of its instances disappeared at the same time. */
    public synchronized void restarted(String service) {
        HighestIndex mark = of(service);
        marks.put(service, new HighestIndex(mark.incarnation + 1, mark.index));
    }

    private static int numberOf(@Nullable String incarnation) {
        return incarnation != null && incarnation.matches("[0-9]{1,9}") ? Integer.parseInt(incarnation) : 0;
    }

    /**
     * Determines the incarnation that a response belongs to.
     *
     * @param before the highest index seen before the query was sent
     * @param consistent whether the query was a consistent read
     * @return the incarnation, or null if the caller must repeat the query as a consistent read
     */
    public synchronized @Nullable String incarnation(
            String service, long index, HighestIndex before, boolean consistent) {
        HighestIndex now = of(service);
        boolean fell = index < before.index;
        if (fell && !consistent) {
            return null;
        }
        if (now.incarnation != before.incarnation) {
            // A concurrent response has already started a new incarnation. This response belongs to the new incarnation
            // only if its index also decreased.
            return fell ? now.id() : before.id();
        }
        HighestIndex after = fell ? new HighestIndex(now.incarnation + 1, index) : now.raisedTo(index);
        marks.put(service, after);
        return after.id();
    }
}
