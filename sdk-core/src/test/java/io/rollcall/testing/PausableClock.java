package io.rollcall.testing;

import io.rollcall.time.TimeSource;
import java.util.function.Supplier;

/**
 * The system clock, except for the periods that a test excludes. Use this clock if a rule holds only for a short time,
 * which a busy machine could exceed. Thread-safe.
 */
public final class PausableClock implements TimeSource {
    private long excludedNanos;
    private long pauseStartNanos;
    private boolean paused;

    /** Runs {@code action} while the monotonic time stands still. The time then continues without a jump. */
    public <T> T pauseDuring(Supplier<T> action) {
        pause();
        try {
            return action.get();
        } finally {
            resume();
        }
    }

    private synchronized void pause() {
        pauseStartNanos = System.nanoTime();
        paused = true;
    }

    private synchronized void resume() {
        excludedNanos += System.nanoTime() - pauseStartNanos;
        paused = false;
    }

    @Override
    public synchronized long nanoTime() {
        return (paused ? pauseStartNanos : System.nanoTime()) - excludedNanos;
    }

    @Override
    public long currentTimeMillis() {
        return System.currentTimeMillis();
    }
}
