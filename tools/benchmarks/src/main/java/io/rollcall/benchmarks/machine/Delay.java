package io.rollcall.benchmarks.machine;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Pauses the current thread. */
public final class Delay {
    private Delay() {}

    /** Sleeps for {@code duration}. Returns immediately if {@code duration} is zero or negative. */
    public static void sleep(Duration duration) throws InterruptedException {
        if (new CountDownLatch(1).await(duration.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new IllegalStateException("Interrupted while sleeping");
        }
    }
}
