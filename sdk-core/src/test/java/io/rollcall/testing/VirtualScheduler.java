package io.rollcall.testing;

import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A clock and an executor on virtual time. Time advances only when a test advances it, and tasks run on the advancing
 * thread. Tasks run in deadline order, and tasks with equal deadlines run in submission order.
 *
 * <ul>
 *   <li>{@link #advance} runs each task at its deadline, including tasks that are added meanwhile.
 *   <li>{@link #leap} simulates a process pause. Tasks run only after the pause, so they are late.
 *   <li>{@link #stepWallClock} moves only the wall clock, as NTP does.
 * </ul>
 *
 * <p>A task passed to {@link #execute} runs with the next {@link #advance}, {@link #leap} or {@link #runDue}, never
 * before.
 *
 * <p><b>Concurrency.</b> The queue and both clocks are guarded by this object's monitor, so any thread may read the
 * time or submit tasks. Tasks run without the monitor. Only one thread at a time may advance time.
 */
public final class VirtualScheduler extends AbstractExecutorService implements ScheduledExecutorService, TimeSource {
    /** Starts negative so that tests cross zero, because no clock value may have a special meaning. */
    private static final long FIRST_NANOS = -TimeUnit.SECONDS.toNanos(90);

    private static final long FIRST_MILLIS = 1_767_225_600_000L;

    private final PriorityQueue<Task<?>> queue = new PriorityQueue<>(
            Comparator.<Task<?>>comparingLong(task -> task.dueNanos).thenComparing(t -> t.order));
    private long elapsedNanos;
    private long wallOffsetMillis;
    private long nextOrder;
    private boolean shutdown;

    @Override
    public synchronized long nanoTime() {
        return FIRST_NANOS + elapsedNanos;
    }

    @Override
    public synchronized long currentTimeMillis() {
        return FIRST_MILLIS + wallOffsetMillis + TimeUnit.NANOSECONDS.toMillis(elapsedNanos);
    }

    /** Returns the virtual time that has elapsed since this scheduler was created. */
    public synchronized Duration elapsed() {
        return Duration.ofNanos(elapsedNanos);
    }

    /** Advances time by {@code duration}, and runs each due task at its deadline. */
    public void advance(Duration duration) {
        long endNanos = elapsed().plus(duration).toNanos();
        for (Task<?> task = pollUntil(endNanos); task != null; task = pollUntil(endNanos)) {
            task.run();
        }
        moveTo(endNanos);
    }

    /** Runs the tasks that are due now, including due tasks that they add. */
    public void runDue() {
        advance(Duration.ZERO);
    }

    /** Advances time by {@code duration} as if the process were suspended, and then runs all overdue tasks. */
    public void leap(Duration duration) {
        moveTo(elapsed().plus(duration).toNanos());
        runDue();
    }

    /** Moves the wall clock by {@code step}, which may be negative. The monotonic clock is unaffected. */
    public synchronized void stepWallClock(Duration step) {
        wallOffsetMillis += step.toMillis();
    }

    /** Returns the number of pending tasks. */
    public synchronized int pending() {
        queue.removeIf(FutureTask::isDone);
        return queue.size();
    }

    private synchronized @Nullable Task<?> pollUntil(long endNanos) {
        Task<?> next = queue.peek();
        if (next == null || next.dueNanos > endNanos) {
            return null;
        }
        queue.remove();
        elapsedNanos = Math.max(elapsedNanos, next.dueNanos);
        return next;
    }

    private synchronized void moveTo(long endNanos) {
        elapsedNanos = Math.max(elapsedNanos, endNanos);
    }

    private synchronized <T> Task<T> enqueue(Callable<T> work, long delay, long period, TimeUnit unit) {
        if (shutdown) {
            throw new RejectedExecutionException("The scheduler is shut down.");
        }
        long dueNanos = elapsedNanos + Math.max(0, unit.toNanos(delay));
        Task<T> task = new Task<>(work, dueNanos, unit.toNanos(period), nextOrder++);
        queue.add(task);
        return task;
    }

    private synchronized void reschedule(Task<?> task) {
        if (!shutdown) {
            task.dueNanos = task.period > 0 ? task.dueNanos + task.period : elapsedNanos - task.period;
            task.order = nextOrder++;
            queue.add(task);
        }
    }

    @Override
    public void execute(Runnable command) {
        schedule(command, 0, TimeUnit.NANOSECONDS);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
        return enqueue(asCallable(command), delay, 0, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> callable, long delay, TimeUnit unit) {
        return enqueue(callable, delay, 0, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable command, long initialDelay, long period, TimeUnit unit) {
        return enqueue(asCallable(command), initialDelay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable command, long initialDelay, long delay, TimeUnit unit) {
        return enqueue(asCallable(command), initialDelay, -delay, unit);
    }

    private static Callable<@Nullable Object> asCallable(Runnable command) {
        return () -> {
            command.run();
            return null;
        };
    }

    @Override
    public synchronized void shutdown() {
        shutdown = true;
        queue.removeIf(task -> task.period != 0);
    }

    @Override
    public synchronized List<Runnable> shutdownNow() {
        shutdown = true;
        List<Runnable> pendingTasks = new ArrayList<>(queue);
        queue.clear();
        return pendingTasks;
    }

    @Override
    public synchronized boolean isShutdown() {
        return shutdown;
    }

    @Override
    public synchronized boolean isTerminated() {
        return shutdown && queue.isEmpty();
    }

    /** Advances virtual time instead of blocking. */
    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        advance(Duration.of(timeout, unit.toChronoUnit()));
        return isTerminated();
    }

    /** A waiting task; its deadline and order are guarded by the scheduler. */
    private final class Task<T> extends FutureTask<T> implements RunnableScheduledFuture<T> {
        private final long period;
        private long dueNanos;
        private long order;

        Task(Callable<T> work, long dueNanos, long period, long order) {
            super(work);
            this.dueNanos = dueNanos;
            this.period = period;
            this.order = order;
        }

        @Override
        public void run() {
            if (period == 0) {
                super.run();
            } else if (runAndReset()) {
                reschedule(this);
            }
        }

        @Override
        public boolean isPeriodic() {
            return period != 0;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            synchronized (VirtualScheduler.this) {
                return unit.convert(dueNanos - elapsedNanos, TimeUnit.NANOSECONDS);
            }
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
