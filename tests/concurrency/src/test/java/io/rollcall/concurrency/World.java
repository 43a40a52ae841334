package io.rollcall.concurrency;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The threads, clock and timers of one schedule. Timers fire only when a scenario advances the clock. */
final class World extends ScheduledThreadPoolExecutor implements TimeSource {
    final SdkRuntime runtime = new SdkRuntime(this, () -> 0L, this, this::start, this::start);
    private final List<Thread> threads = new ArrayList<>();
    private final List<Timer<?>> timers = new ArrayList<>();
    private final Set<String> violations = new TreeSet<>();
    private final AtomicInteger switches = new AtomicInteger();
    private final int schedule;
    private long now;

    World(int schedule) {
        super(0);
        this.schedule = schedule;
    }

    /** Records a violation without throwing, because Rollcall catches the exceptions of callbacks. */
    void check(boolean condition, String violation) {
        if (!condition) {
            violations.add(violation);
        }
    }

    void checkDone(List<CompletionStage<?>> stages) {
        check(stages.stream().allMatch(stage -> stage.toCompletableFuture().isDone()), "a stage never completes");
    }

    void requireNoViolations() {
        if (!violations.isEmpty()) {
            throw new AssertionError(String.join("; ", violations));
        }
    }

    void allowThreadSwitch() {
        switches.incrementAndGet();
    }

    /** Gives the other threads a head start that varies by schedule. A short task would otherwise nearly always win. */
    void delayThread() {
        for (int steps = schedule * 37 % 200; steps > 0; steps--) {
            allowThreadSwitch();
        }
    }

    void start(Runnable task) {
        Thread thread = new Thread(task);
        thread.start();
        threads.add(thread);
    }

    /** Runs the tasks concurrently, and waits for them and for the threads that they start. */
    void race(Runnable... tasks) {
        List.of(tasks).forEach(this::start);
        awaitThreads();
    }

    void awaitThreads() {
        while (!threads.isEmpty()) {
            join(threads.remove(0));
        }
    }

    static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Moves the clock, and runs the timers that are due. */
    void advance(Duration time) {
        now += time.toNanos();
        for (Timer<?> timer : List.copyOf(timers)) {
            if (timer.dueNanos <= now && timers.remove(timer) && !timer.isCancelled()) {
                timer.task.run();
                if (timer.period > 0) {
                    timer.dueNanos = now + timer.period;
                    timers.add(timer);
                }
            }
        }
    }

    /** Advances the clock in steps, and waits for all threads after each step. */
    void settle(int steps, Duration step) {
        for (int i = 0; i < steps; i++) {
            advance(step);
            awaitThreads();
        }
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public long currentTimeMillis() {
        return 1_700_000_000_000L + now / 1_000_000;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return addTimer(task, delay, 0, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long period, TimeUnit unit) {
        return addTimer(task, delay, period, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return addTimer(new FutureTask<>(task), delay, 0, unit);
    }

    private <V> Timer<V> addTimer(Runnable task, long delay, long period, TimeUnit unit) {
        Timer<V> timer = new Timer<>(task, now + unit.toNanos(delay), unit.toNanos(period));
        timers.add(timer);
        return timer;
    }

    private final class Timer<V> extends CompletableFuture<V> implements ScheduledFuture<V> {
        final Runnable task;
        final long period;
        long dueNanos;

        Timer(Runnable task, long dueNanos, long period) {
            this.task = task;
            this.dueNanos = dueNanos;
            this.period = period;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNanos - now, TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(dueNanos - now, other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
