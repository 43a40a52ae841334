package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.route.Subset;
import java.util.ArrayList;
import java.util.List;

/**
 * Caches the members of a subset across plans, so that only changed candidates are matched again. This class is not
 * thread-safe and is used only during plan compilation.
 */
@SuppressWarnings("ReferenceEquality") // unchanged candidates are the same objects
final class SubsetCache {
    private final Subset subset;
    private List<TrackedCandidate> all = List.of();
    private List<TrackedCandidate> members = List.of();

    SubsetCache(Subset subset) {
        this.subset = subset;
    }

    /** Returns the subset's members in {@code now}. The previous list is reused if the members are unchanged. */
    List<TrackedCandidate> among(List<TrackedCandidate> now) {
        members = now.size() == all.size()
                ? continued(now)
                : TrackedCandidate.filter(now, c -> subset.contains(c.instance()));
        all = now;
        return members;
    }

    /** Updates the members by comparing two candidate lists of equal size, position by position. */
    private List<TrackedCandidate> continued(List<TrackedCandidate> now) {
        List<TrackedCandidate> changed = null;
        int position = 0; // index into members
        for (int i = 0; i < now.size(); i++) {
            TrackedCandidate before = all.get(i);
            TrackedCandidate after = now.get(i);
            boolean was = position < members.size() && members.get(position) == before;
            boolean is = before == after ? was : subset.contains(after.instance());
            if (changed == null && before != after && (was || is)) {
                changed = new ArrayList<>(members.size() + 1);
                changed.addAll(members.subList(0, position));
            }
            if (changed != null && is) {
                changed.add(after);
            }
            position += was ? 1 : 0;
        }
        return changed == null ? members : changed;
    }
}
