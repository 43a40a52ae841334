package io.rollcall.testing.process;

import java.time.Duration;

/** For tests in which real time must pass, such as the lease of a real server. Other tests use virtual time. */
public final class RealTime {
    private RealTime() {}

    /** Sleeps for {@code duration}. Throws an {@link IllegalStateException} if the thread is interrupted. */
    public static void sleep(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while sleeping", e);
        }
    }
}
