package io.rollcall.internal.discovery;

import io.rollcall.internal.SdkRuntime;

/**
 * When a service is fetched next: ahead of its TTL after a response, with backoff after a failure, and soon after the
 * watch was lost or received invalid data; each with jitter.
 *
 * <p>Not threadsafe: guarded by the entry's lock.
 */
final class RefreshSchedule {
    private final SdkRuntime runtime;
    private final DiscoveryConfig config;
    private boolean fetching;
    /** Whether the registry pushes changes now. */
    boolean watched;

    private int failures;
    private int emptyResponses;
    private long nextNanos;
    /** Failures of the watch since the last valid push. */
    private int watchFailures;
    /** Whether an invalid push makes a fetch necessary; a fetch in progress may have begun before it. */
    private boolean fetchesInstead;

    private long insteadNanos;

    RefreshSchedule(SdkRuntime runtime, DiscoveryConfig config) {
        this.runtime = runtime;
        this.config = config;
        this.nextNanos = now();
    }

    /** Marks a fetch as in progress. Returns false if one already is. */
    boolean tryStart() {
        boolean idle = !fetching;
        fetching = true;
        fetchesInstead &= !idle;
        return idle;
    }

    void finished() {
        fetching = false;
    }

    boolean isDue(long nowNanos) {
        return !fetching && (nowNanos - nextNanos >= 0 || (fetchesInstead && nowNanos - insteadNanos >= 0));
    }

    /** Returns whether the service is watched, and no fetch is needed before {@link #nextNanos()}. */
    boolean isRegular() {
        return watched && !fetching && !fetchesInstead;
    }

    long nextNanos() {
        return nextNanos;
    }

    void watched(boolean now) {
        watched = now;
    }

    void pushed() {
        watched = true;
        watchFailures = 0;
        fetchesInstead = false;
    }

    /**
     * Invalid data or a refusal was pushed.
     *
     * @param fetch whether a fetch may help
     * @param ofAny whether its service is unknown
     */
    void watchFailed(boolean fetch, boolean ofAny) {
        watchFailures++;
        if (fetch && !fetchesInstead) {
            fetchesInstead = true;
            insteadNanos = now() + config.insteadNanos(watchFailures, ofAny, runtime.randomness());
        }
    }

    /**
     * The registry responded.
     *
     * @param empty whether the service has no instance: the first may appear at any moment, or never
     * @param retaining whether instances are served that the registry seems to have lost
     */
    void succeeded(boolean empty, boolean retaining) {
        failures = 0;
        emptyResponses = empty ? emptyResponses + 1 : 0;
        nextNanos = now()
                + (retaining
                        ? config.confirmNanos(runtime.randomness())
                        : config.refreshNanos(watched, emptyResponses, runtime.randomness()));
    }

    /** @param refused whether the registry does not permit it: a retry succeeds only once somebody has changed that */
    void failed(boolean refused) {
        failures++;
        nextNanos = now() + config.retryNanos(failures, refused, runtime.randomness());
    }

    /** The watch was lost. */
    void refreshSoon() {
        watched = false;
        long soon = now() + config.soonNanos(runtime.randomness());
        nextNanos = soon - nextNanos < 0 ? soon : nextNanos;
    }

    private long now() {
        return runtime.time().nanoTime();
    }
}
