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

    /**
     * Returns the remaining time under all limits that Rollcall knows, or null if there is no limit. The result is zero
     * or negative after a limit has expired.
     */
    @Nullable
    Duration timeLeft();
}
