package io.rollcall.benchmarks.simulator.engine;

import java.time.Duration;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs the SDK's one-shot timers and background tasks as events of a simulation, without starting a thread. */
final class SimulatedScheduler extends ScheduledThreadPoolExecutor {
    private final Simulation simulation;

    SimulatedScheduler(Simulation simulation) {
        super(0);
        this.simulation = simulation;
    }

    /** Runs {@code task} only once. A call repeats a task only after the JVM has run out of memory or threads. */
    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long period, TimeUnit unit) {
        return schedule(task, delay, unit);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable action, long delay, TimeUnit unit) {
        Timer timer = new Timer(action, simulation.nanoTime() + unit.toNanos(delay));
        simulation.schedule(unit.toNanos(delay), timer);
        return timer;
    }

    private final class Timer extends FutureTask<Boolean> implements ScheduledFuture<Boolean> {
        private final long dueNanos;

        Timer(Runnable action, long dueNanos) {
            super(action, true);
            this.dueNanos = dueNanos;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(Duration.ofNanos(dueNanos - simulation.nanoTime()));
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }

        @Override
        protected void setException(Throwable failure) {
            throw new IllegalStateException("A scheduled task failed.", failure);
        }
    }
}
