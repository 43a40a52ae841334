package io.rollcall.benchmarks.machine;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Pauses the current thread. */
public final class Delay {
    private Delay() {}

    /** Sleeps for {@code duration}. Returns immediately if {@code duration} is zero or negative. */
    public static void sleep(Duration duration) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
    }
}
