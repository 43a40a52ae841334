package io.rollcall.internal.call;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The time limits of a call. Implementations are thread-safe. */
public interface CallBounds {

    boolean isCancelled();

    /**
     * Returns the time limit of the whole call. The limit is the policy's timeout or the deadline of the incoming
     * request, whichever expires first.
     */
    TimeLimit limit();

    /** Returns whether {@link #limit()} has expired. */
    boolean isExpired();

    /** Returns whether the call would still have time left after the given delay. */
    boolean hasTimeFor(Duration delay);

    /** Returns how long an attempt that starts now may wait for the response headers, or null if there is no limit. */
    @Nullable
    Duration attemptTimeout();
}
