package io.rollcall.benchmarks.simulator.random;

import io.rollcall.benchmarks.simulator.engine.Simulation;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * The cores of an instance. If more requests run than there are cores, the requests share the cores equally (processor
 * sharing). Times are in seconds. This class is not thread-safe.
 */
final class Processor {
    private final Simulation simulation;
    private final int cores;
    private final Queue<Job> jobs = new PriorityQueue<>(Comparator.comparingDouble(Job::endProgress));
    /** The work that a job would have completed if it had been running since the start. */
    private double progress;

    private long progressNanos;
    private double speed = 1;
    /** A scheduled completion applies only if this number has not changed in the meantime. */
    private long changeCount;

    private record Job(double endProgress, Runnable callback) {}

    Processor(Simulation simulation, int cores) {
        this.simulation = simulation;
        this.cores = cores;
    }

    boolean isPaused() {
        return speed == 0;
    }

    /** Starts a job that would take {@code work} seconds on an idle core, and runs {@code callback} at its end. */
    void startJob(double work, Runnable callback) {
        updateProgress();
        jobs.add(new Job(progress + work, callback));
        scheduleCompletion();
    }

    /** Runs all jobs at a fraction of the normal speed for a while. A fraction of 0 pauses them. */
    void limitSpeed(double fraction, double seconds) {
        setSpeed(fraction);
        simulation.scheduleSeconds(seconds, () -> setSpeed(1));
    }

    private void setSpeed(double newSpeed) {
        updateProgress();
        speed = newSpeed;
        scheduleCompletion();
    }

    private double speedPerJob() {
        return speed * cores / Math.max(cores, jobs.size());
    }

    private void updateProgress() {
        progress += (simulation.nanoTime() - progressNanos) / 1e9 * speedPerJob();
        progressNanos = simulation.nanoTime();
    }

    private void scheduleCompletion() {
        long expectedCount = ++changeCount;
        if (jobs.isEmpty() || isPaused()) {
            return;
        }
        simulation.scheduleSeconds((jobs.element().endProgress - progress) / speedPerJob(), () -> {
            if (changeCount == expectedCount) {
                updateProgress();
                Job job = jobs.remove();
                scheduleCompletion();
                job.callback.run();
            }
        });
    }
}
