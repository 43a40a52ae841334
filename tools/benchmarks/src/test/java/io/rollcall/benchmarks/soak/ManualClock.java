package io.rollcall.benchmarks.soak;

import io.rollcall.time.TimeSource;
import java.time.Duration;

final class ManualClock implements TimeSource {
    private long nanos;

    void advance(Duration duration) {
        nanos += duration.toNanos();
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public long currentTimeMillis() {
        return nanos / 1_000_000;
    }
}
