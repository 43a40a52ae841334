package io.rollcall.mock.clock;

import io.rollcall.mock.internal.check.Require;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A clock that moves only when a test advances it. {@link #advance} runs periodic tasks on the calling thread at their
 * scheduled times. Tests of lease expiry are therefore fast and deterministic.
 *
 * <p><b>Concurrency.</b> Any thread may read the time. A lock ensures that only one thread advances the clock at a
 * time. Scheduling and canceling tasks do not take that lock.
 *
 * @since 0.1
 */
public final class VirtualClock implements RegistryClock {
    private static final long EPOCH_MILLIS = 1_700_000_000_000L;

    private final Object advanceLock = new Object();
    private final List<Task> tasks = new CopyOnWriteArrayList<>();
    private volatile long nanos;

    private VirtualClock() {}

    /** Creates a clock whose monotonic time starts at 0 and whose wall-clock time starts at a fixed instant in 2023. */
    public static VirtualClock create() {
        return new VirtualClock();
    }

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public long millis() {
        return EPOCH_MILLIS + nanos / 1_000_000;
    }

    @Override
    public void advance(Duration duration) {
        Require.that(!duration.isNegative(), "duration", duration, "not negative");
        synchronized (advanceLock) {
            long targetNanos = nanos + duration.toNanos();
            for (Optional<Task> next = nextTaskDueBy(targetNanos);
                    next.isPresent();
                    next = nextTaskDueBy(targetNanos)) {
                Task task = next.get();
                nanos = Math.max(nanos, task.dueNanos);
                task.dueNanos = nanos + task.periodNanos;
                task.work.run();
            }
            nanos = targetNanos;
        }
    }

    /**
     * Simulates a process pause, such as a long garbage collection, by advancing the clock without running tasks. Each
     * overdue task runs once after the pause.
     *
     * @param duration the length of the pause, which must not be negative
     */
    public void pause(Duration duration) {
        Require.that(!duration.isNegative(), "duration", duration, "not negative");
        synchronized (advanceLock) {
            nanos += duration.toNanos();
            advance(Duration.ZERO);
        }
    }

    @Override
    public Repeating every(String name, Duration period, Runnable task) {
        Task scheduledTask = new Task(task, period.toNanos(), nanos + period.toNanos());
        tasks.add(scheduledTask);
        return () -> tasks.remove(scheduledTask);
    }

    private Optional<Task> nextTaskDueBy(long targetNanos) {
        return tasks.stream()
                .filter(task -> task.dueNanos <= targetNanos)
                .min(Comparator.comparingLong(task -> task.dueNanos));
    }

    private static final class Task {
        final Runnable work;
        final long periodNanos;
        long dueNanos;

        Task(Runnable work, long periodNanos, long dueNanos) {
            this.work = work;
            this.periodNanos = periodNanos;
            this.dueNanos = dueNanos;
        }
    }
}
