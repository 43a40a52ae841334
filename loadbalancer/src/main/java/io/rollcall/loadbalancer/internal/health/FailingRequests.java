package io.rollcall.loadbalancer.internal.health;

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
 * Detects requests that fail on every instance, so that futile retries can be suppressed. Such requests share a
 * {@linkplain RequestTraits trait}, for example a broken path, a tenant, or a user who has exceeded a quota. For each
 * trait, this class counts the consecutive failed retries (a streak). When a request succeeds, the streaks of all its
 * traits are reset.
 *
 * <p>Failures usually arrive sooner than successes, so a pending retry may still succeed and end a streak. When a
 * streak reaches the threshold, this class first waits for the pending retries with that trait. Only then does it
 * suppress further retries. Retries that start during the wait do not extend it.
 *
 * <p><em>Concurrency:</em> this class is thread-safe. A successful call takes a lock only if it resets a streak.
 */
public final class FailingRequests {
    /** The maximum number of tracked traits. New traits are ignored until old streaks are evicted. */
    private static final int MAX_STREAKS = 1024;
    /** This many consecutive retries are unlikely to fail by chance, even if only 10% of the instances work. */
    private static final int MIN_FAILURES = 16;
    /** The minimum duration of a failure streak. One crashed instance can cause a shorter streak by itself. */
    private static final long MIN_DURATION_NANOS = Duration.ofMillis(500).toNanos();
    /**
     * Retries are suppressed for this long after a failed retry. A few retries are then allowed, to detect recovery.
     */
    private static final long SUPPRESSION_NANOS = Duration.ofSeconds(5).toNanos();
    /** After this time, a pending retry is assumed to hang, and retries are suppressed without waiting for it. */
    private static final long PENDING_TIMEOUT_NANOS = Duration.ofMinutes(5).toNanos();

    public final Map<Long, Streak> streaks = new ConcurrentHashMap<>();
    private final Map<Object, Retry> pending = new ConcurrentHashMap<>();

    public void retryStarted(Object attempt, RequestContext request, long now) {
        Set<Long> traits = new HashSet<>();
        RequestTraits.forEach(request, traits::add);
        pending.put(attempt, new Retry(traits, now));
    }

    /** Records the outcome of a first attempt or of a retry. */
    public void completed(Object attempt, boolean isRetry, RequestContext request, Outcome outcome) {
        if (outcome.isSuccess() && !streaks.isEmpty()) {
            RequestTraits.forEach(request, trait -> {
                if (streaks.containsKey(trait)) {
                    streaks.remove(trait);
                }
            });
        }
        Retry retry = isRetry ? pending.remove(attempt) : null;
        if (retry != null) {
            retry.ended = true;
        }
    }

    /** Counts a failed retry. An overload rejection is not a crash, so the minimum streak duration does not apply. */
    public void failed(RequestContext request, Outcome outcome, long now) {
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

    /** Returns whether requests similar to {@code request} currently fail on all instances. */
    public boolean contain(RequestContext request, long now) {
        boolean[] contained = {false};
        if (!streaks.isEmpty()) {
            RequestTraits.forEach(request, trait -> {
                Streak streak = streaks.get(trait);
                contained[0] |= streak != null && streak.suppressesRetries(now);
            });
        }
        return contained[0];
    }

    /** Evicts old failure streaks. Short streaks expire sooner, because they usually come from a single request. */
    public void tick(long now) {
        streaks.values().removeIf(streak -> now - streak.last > SUPPRESSION_NANOS * streak.failures);
        pending.values().removeIf(retry -> !retry.isPending(now));
    }

    /**
     * The consecutive failed retries of requests that share a trait.
     *
     * @param awaited the retries that were pending when the streak reached the threshold, or null before that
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
