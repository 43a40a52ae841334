package io.rollcall.dns;

import io.rollcall.registry.internal.view.RecentlyUsed;
import java.util.Map;

/**
 * Remembers the newest answer for each service, across all URLs and watches. If all records of a service disappear
 * together, an error in the zone is more likely than a shutdown of the service. This class then reports a data loss, so
 * that callers temporarily keep the last known instances. This class is thread-safe.
 */
final class ZoneHistory {
    private final Map<String, Answer> newest = new RecentlyUsed<>();

    private record Answer(long revision, boolean isEmpty, int losses) {}

    /**
     * Records an answer, and returns its {@linkplain io.rollcall.registry.ServiceView#incarnation() incarnation}.
     *
     * @param revision the revision from before the query was sent. A late answer is not recorded
     */
    synchronized String recordAnswer(String service, long revision, boolean isEmpty) {
        Answer answer = newest.getOrDefault(service, new Answer(Long.MIN_VALUE, true, 0));
        if (revision > answer.revision) {
            boolean isLoss = isEmpty && !answer.isEmpty;
            answer = new Answer(revision, isEmpty, answer.losses + (isLoss ? 1 : 0));
            newest.put(service, answer);
        }
        return Integer.toString(answer.losses);
    }
}
