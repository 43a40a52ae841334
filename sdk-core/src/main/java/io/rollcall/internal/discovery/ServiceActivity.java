package io.rollcall.internal.discovery;

import java.time.Duration;

/**
 * When a service was last used, and whether the sweep may skip it. A service is <em>suspended</em> until its next fetch
 * is due if the application has not used it for a while and nothing about it depends on time.
 *
 * <p><em>Concurrency:</em> any thread notes a use, without a lock and without reading the clock. The sweep turns that
 * mark into a time. It suspends a service under the service's lock, under which every change also resumes it.
 */
final class ServiceActivity {
    private static final long SUSPEND_AFTER_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long IN_USE_NANOS = Duration.ofSeconds(30).toNanos();

    private volatile boolean usedSinceTick;
    private volatile long usedNanos;
    private volatile boolean suspended;
    private volatile long dueNanos;

    ServiceActivity(long nowNanos) {
        this.usedNanos = nowNanos;
    }

    /** Notes a use. Returns true if the service was suspended, so that its balancer has missed ticks. */
    boolean used() {
        if (!usedSinceTick) {
            usedSinceTick = true;
        }
        if (!suspended) {
            return false;
        }
        suspended = false;
        return true;
    }

    /** Notes a visit of the sweep. Returns whether the service has been unused for long enough to be suspended. */
    boolean tick(long nowNanos) {
        suspended = false;
        if (usedSinceTick) {
            usedNanos = nowNanos;
            usedSinceTick = false;
        }
        return nowNanos - usedNanos >= SUSPEND_AFTER_NANOS;
    }

    boolean wasUsedRecently(long nowNanos) {
        return usedSinceTick || nowNanos - usedNanos < IN_USE_NANOS;
    }

    void suspendUntil(long nanos) {
        dueNanos = nanos;
        suspended = true;
    }

    void resume() {
        suspended = false;
    }

    boolean isSuspended(long nowNanos) {
        return suspended && !usedSinceTick && nowNanos - dueNanos < 0;
    }
}
