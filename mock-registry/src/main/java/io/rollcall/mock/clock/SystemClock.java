package io.rollcall.mock.clock;

import io.rollcall.mock.internal.check.Require;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The system time plus an offset that tests can increase. No other class in this module reads the system time.
 *
 * <p><b>Concurrency.</b> The offset is volatile and is increased under this object's lock. Each task has a lock,
 * because both its timer thread and {@link #advance} can run it.
 */
final class SystemClock implements RegistryClock {
    private static final Logger LOG = System.getLogger(SystemClock.class.getName());
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);

    private final List<Task> tasks = new CopyOnWriteArrayList<>();
    private volatile long offsetNanos;

    @Override
    public long nanos() {
        return System.nanoTime() + offsetNanos;
    }

    @Override
    public long millis() {
        return System.currentTimeMillis() + offsetNanos / 1_000_000;
    }

    @Override
    public synchronized void advance(Duration duration) {
        Require.that(!duration.isNegative(), "duration", duration, "not negative");
        long targetNanos = nanos() + duration.toNanos();
        for (Optional<Task> next = nextTaskDueBy(targetNanos); next.isPresent(); next = nextTaskDueBy(targetNanos)) {
            Task task = next.get();
            moveTo(task.dueNanos);
            task.run();
        }
        moveTo(targetNanos);
    }

    @Override
    public boolean isAdvanced() {
        return offsetNanos > 0;
    }

    private void moveTo(long targetNanos) {
        offsetNanos = Math.max(offsetNanos, targetNanos - System.nanoTime());
    }

    private Optional<Task> nextTaskDueBy(long targetNanos) {
        return tasks.stream()
                .filter(task -> task.dueNanos - targetNanos <= 0)
                .min(Comparator.comparingLong(task -> task.dueNanos));
    }

    @Override
    public Repeating every(String name, Duration period, Runnable work) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, runnable -> {
            Thread thread = new Thread(runnable, name);
            thread.setDaemon(true);
            return thread;
        });
        Task task = new Task(name, work, period.toNanos());
        tasks.add(task);
        timer.scheduleWithFixedDelay(task::run, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
        return () -> {
            tasks.remove(task);
            shutDown(timer);
        };
    }

    private static void shutDown(ScheduledThreadPoolExecutor timer) {
        timer.shutdownNow();
        try {
            timer.awaitTermination(SHUTDOWN_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Task {
        private final String name;
        private final Runnable work;
        private final long periodNanos;
        /** The time of the next run, in this clock's nanoseconds. */
        private volatile long dueNanos;

        private Task(String name, Runnable work, long periodNanos) {
            this.name = name;
            this.work = work;
            this.periodNanos = periodNanos;
            this.dueNanos = nanos() + periodNanos;
        }

        private synchronized void run() {
            // The period starts with the run. Otherwise, a slow run could make advance() skip the next one.
            long startNanos = nanos();
            try {
                work.run();
            } catch (RuntimeException | Error failure) {
                try {
                    LOG.log(Level.ERROR, name + " failed and will run again at the next interval", failure);
                } catch (OutOfMemoryError ignored) {
                    // An error that escaped would cancel the task.
                }
            } finally {
                dueNanos = startNanos + periodNanos;
            }
        }
    }
}
