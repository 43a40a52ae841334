package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Changes the instances of one service at a constant rate, and records the time of each change.
 *
 * <p><em>Concurrency:</em> one thread makes the changes, and any thread may read their times.
 */
final class Changes {
    static final String SERVICE = "user-service";
    static final int INSTANCES = 10;
    /**
     * The number of recent changes whose timestamps are kept. This number is large enough that even the slowest caller
     * still finds the timestamp of each change it receives.
     */
    private static final int HISTORY_SIZE = 1 << 14;

    private final MockRegistry registry;
    private final TimeSource time;
    private final AtomicLongArray timestamps = new AtomicLongArray(HISTORY_SIZE);
    private long revision;
    private int count;

    Changes(MockRegistry registry, TimeSource time) {
        this.registry = registry;
        this.time = time;
        for (int i = 0; i < INSTANCES; i++) {
            registry.register(instance(i, 0));
        }
        this.revision = registry.services().get(0).revision();
    }

    /** Makes {@code perSecond} changes per second for the given duration, and returns the last revision. */
    long makeChanges(int perSecond, int seconds) throws InterruptedException {
        long start = time.nanoTime();
        long periodNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        for (int i = 1; i <= perSecond * seconds; i++) {
            Delay.sleep(Duration.ofNanos(start + i * periodNanos - time.nanoTime()));
            // Store the time before making the change, because callers read the time as soon as they are notified. Only
            // this class changes the registry, so the revision number of the change is known in advance.
            timestamps.set((int) (++revision % HISTORY_SIZE), time.nanoTime());
            registry.register(instance(++count % INSTANCES, count));
        }
        return revision;
    }

    /** Returns the time of the change that created {@code revision}. */
    long timestampOf(long revision) {
        return timestamps.get((int) (revision % HISTORY_SIZE));
    }

    private static RegistrationRequest instance(int i, int change) {
        return RegistrationRequest.of(SERVICE, "10.0.0." + (i + 1), 8080)
                .id("u-" + i)
                .metadata("change", Integer.toString(change))
                .build();
    }
}
