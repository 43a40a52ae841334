package io.rollcall.benchmarks.machine;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Pauses the current thread. */
public final class Delay {
    private Delay() {}

    /** Sleeps for {@code time}. Returns immediately if {@code time} is zero or negative. */
    public static void of(Duration time) throws InterruptedException {
        if (new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new IllegalStateException("Interrupted while sleeping");
        }
    }
}
