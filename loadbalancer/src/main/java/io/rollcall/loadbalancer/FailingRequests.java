package io.rollcall.loadbalancer;

import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes requests that fail on every instance from requests that another instance may serve. Requests that fail
 * everywhere have something in common, such as a broken path, a tenant, a user whose quota is spent, or only the
 * service. So this class counts consecutive failed retries for each {@linkplain RequestTraits trait}. A success, even
 * on the first attempt, ends the streaks of all traits of its request.
 *
 * <p>Failures usually arrive sooner than successes. So a streak suppresses retries only after the retries with its
 * trait that were pending when it became long enough have ended, too. Later retries cannot delay the decision.
 *
 * <p><em>Concurrency:</em> threadsafe. While no retry fails, a success costs nothing; otherwise it takes a lock only to
 * end a streak.
 */
final class FailingRequests {
    /** Beyond this limit, new traits are ignored until others are evicted. */
    private static final int MAX_STREAKS = 1024;
    /** So many consecutive retries rarely fail by chance, even if only 10% of the instances work. */
    private static final int MIN_FAILURES = 16;
    /** When an instance dies, many calls fail in the same moment. */
    private static final long MIN_DURATION_NANOS = Duration.ofMillis(500).toNanos();
    /** How long after a failed retry others are suppressed. Then some are made, so that a recovery is seen. */
    private static final long SUPPRESSION_NANOS = Duration.ofSeconds(5).toNanos();
    /** After this time, a retry hangs or its outcome will never be reported. */
    private static final long PENDING_TIMEOUT_NANOS = Duration.ofMinutes(5).toNanos();

    final Map<Long, Streak> streaks = new ConcurrentHashMap<>();
    private final Map<Selection, Retry> pending = new ConcurrentHashMap<>();

    void retryStarted(Selection selection, long now) {
        Set<Long> traits = new HashSet<>();
        RequestTraits.forEach(selection.request(), traits::add);
        pending.put(selection, new Retry(traits, now));
    }

    /** Records the outcome of a first attempt or of a retry. */
    void completed(Selection selection, Outcome outcome) {
        if (outcome.isSuccess() && !streaks.isEmpty()) {
            RequestTraits.forEach(selection.request(), trait -> {
                if (streaks.containsKey(trait)) {
                    streaks.remove(trait);
                }
            });
        }
        Retry retry = selection.attempt() > 1 ? pending.remove(selection) : null;
        if (retry != null) {
            retry.ended = true;
        }
    }

    /** Counts a failed retry. A rejection is deliberate, so rejections need not last for the minimum duration. */
    void failed(RequestContext request, Outcome outcome, long now) {
        Streak first = new Streak(1, outcome == Outcome.OVERLOADED ? now - MIN_DURATION_NANOS : now, now, null);
        RequestTraits.forEach(request, trait -> {
            if (streaks.size() < MAX_STREAKS || streaks.containsKey(trait)) {
                streaks.compute(trait, (key, streak) -> streak == null ? first : extended(streak, trait, now));
            }
        });
    }

    private Streak extended(Streak streak, long trait, long now) {
        int failures = Math.min(streak.failures + 1, MIN_FAILURES);
        List<Retry> awaited = streak.awaited;
        if (awaited == null && failures == MIN_FAILURES && now - streak.since >= MIN_DURATION_NANOS) {
            awaited = pending.values().stream()
                    .filter(retry -> retry.traits.contains(trait))
                    .toList();
        }
        return new Streak(failures, streak.since, now, awaited);
    }

    /** Returns whether requests like this one fail on all instances. */
    boolean contain(RequestContext request, long now) {
        boolean[] contained = {false};
        if (!streaks.isEmpty()) {
            RequestTraits.forEach(request, trait -> {
                Streak streak = streaks.get(trait);
                contained[0] |= streak != null && streak.suppressesRetries(now);
            });
        }
        return contained[0];
    }

    /** Evicts old streaks, and short ones sooner, because most of those belong to traits that only one request has. */
    void tick(long now) {
        streaks.values().removeIf(streak -> now - streak.last > SUPPRESSION_NANOS * streak.failures);
        pending.values().removeIf(retry -> !retry.isPending(now));
    }

    /**
     * The consecutive failed retries of requests with one trait.
     *
     * @param awaited the retries that were pending when the streak became long enough; null until then
     */
    record Streak(
            int failures, long since, long last, @Nullable List<Retry> awaited) {

        boolean suppressesRetries(long now) {
            return awaited != null
                    && now - last < SUPPRESSION_NANOS
                    && awaited.stream().noneMatch(retry -> retry.isPending(now));
        }
    }

    private static final class Retry {
        private final Set<Long> traits;
        private final long started;
        private volatile boolean ended;

        Retry(Set<Long> traits, long started) {
            this.traits = traits;
            this.started = started;
        }

        boolean isPending(long now) {
            return !ended && now - started < PENDING_TIMEOUT_NANOS;
        }
    }
}
