package io.rollcall.time;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that advances only when a test advances it. Thread-safe. */
public final class VirtualTime implements TimeSource {
    /** Starts close to overflow instead of at 0, because the code must not depend on the clock's origin or sign. */
    private static final long START = Long.MAX_VALUE - Duration.ofMinutes(1).toNanos();

    private final AtomicLong nanos = new AtomicLong(START);

    /** Creates a clock with a fixed initial time. */
    public VirtualTime() {}

    /** Moves the clock forward. */
    public void advance(Duration duration) {
        nanos.addAndGet(duration.toNanos());
    }

    @Override
    public long nanoTime() {
        return nanos.get();
    }

    @Override
    public long currentTimeMillis() {
        return (nanos.get() - START) / 1_000_000;
    }
}
