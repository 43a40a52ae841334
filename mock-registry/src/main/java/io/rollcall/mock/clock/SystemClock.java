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
    private static final Duration LAST_RUN = Duration.ofSeconds(2);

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
        long target = nanos() + duration.toNanos();
        for (Optional<Task> next = dueBy(target); next.isPresent(); next = dueBy(target)) {
            Task task = next.get();
            moveTo(task.due);
            task.run();
        }
        moveTo(target);
    }

    @Override
    public boolean isAdvanced() {
        return offsetNanos > 0;
    }

    private void moveTo(long moment) {
        offsetNanos = Math.max(offsetNanos, moment - System.nanoTime());
    }

    private Optional<Task> dueBy(long moment) {
        return tasks.stream().filter(task -> task.due - moment <= 0).min(Comparator.comparingLong(task -> task.due));
    }

    @Override
    public Repeating every(String name, Duration period, Runnable work) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, run -> {
            Thread thread = new Thread(run, name);
            thread.setDaemon(true);
            return thread;
        });
        Task task = new Task(name, work, period.toNanos());
        tasks.add(task);
        timer.scheduleWithFixedDelay(task::run, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
        return () -> {
            tasks.remove(task);
            end(timer);
        };
    }

    private static void end(ScheduledThreadPoolExecutor timer) {
        timer.shutdownNow();
        try {
            timer.awaitTermination(LAST_RUN.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Task {
        private final String name;
        private final Runnable work;
        private final long periodNanos;
        /** The time of the next run, in this clock's nanoseconds. */
        private volatile long due;

        private Task(String name, Runnable work, long periodNanos) {
            this.name = name;
            this.work = work;
            this.periodNanos = periodNanos;
            this.due = nanos() + periodNanos;
        }

        private synchronized void run() {
            try {
                work.run();
            } catch (RuntimeException | Error failure) {
                LOG.log(Level.ERROR, name + " failed and will run again at the next interval", failure);
            } finally {
                due = nanos() + periodNanos;
            }
        }
    }
}
