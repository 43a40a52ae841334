package io.rollcall.dns;

import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.view.RecentlyUsed;
import java.util.Map;

/**
 * Remembers the newest answer for each service, across all URLs and watches. If all records of a service disappear
 * together, an error in the zone is more likely than a shutdown of the service. This class then reports a data loss, so
 * that callers temporarily keep the last known instances. This class is thread-safe.
 */
final class ZoneHistory {
    private final Map<String, Answer> latestAnswers = new RecentlyUsed<>();

    private record Answer(ServiceView view, int losses) {}

    /**
     * Records an answer, and returns the newest view of its service with the {@linkplain ServiceView#incarnation()
     * incarnation}. The SDK never sees an unchanged answer, so it could not tell that an earlier answer is late.
     *
     * @param view the answer, with the revision from before the query was sent
     */
    synchronized ServiceView recordAnswer(ServiceView view) {
        Answer latestAnswer = latestAnswers.getOrDefault(view.service(), new Answer(view, 0));
        if (view.revision() >= latestAnswer.view.revision()) {
            boolean isLoss =
                    view.instances().isEmpty() && !latestAnswer.view.instances().isEmpty();
            latestAnswer = new Answer(view, latestAnswer.losses + (isLoss ? 1 : 0));
            latestAnswers.put(view.service(), latestAnswer);
        }
        return latestAnswer.view.toBuilder()
                .incarnation(Integer.toString(latestAnswer.losses))
                .build();
    }
}
