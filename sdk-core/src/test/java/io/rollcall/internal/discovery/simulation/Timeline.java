package io.rollcall.internal.discovery.simulation;

import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** The virtual time of one run in milliseconds, with its trace and its broken promises. */
final class Timeline {
    final VirtualScheduler scheduler = new VirtualScheduler();
    final Set<String> violations = new TreeSet<>();
    private final StringBuilder trace = new StringBuilder();

    long now() {
        return scheduler.elapsed().toMillis();
    }

    void advance(long millis) {
        scheduler.advance(Duration.ofMillis(millis));
    }

    /** Schedules a task. An exception counts as a violation, because the scheduler would hide it. */
    void schedule(long millis, Runnable task) {
        Runnable guardedTask = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                check("no exception", false, Arrays.toString(e.getStackTrace()) + e);
            }
        };
        scheduler.schedule(guardedTask, millis, TimeUnit.MILLISECONDS);
    }

    void log(String event) {
        trace.append(now()).append(" ms: ").append(event).append('\n');
    }

    void check(String promise, boolean holds, Object subject) {
        if (!holds && violations.add(promise)) {
            log("BROKEN: " + promise + ", " + subject);
        }
    }

    String trace() {
        return trace.toString();
    }
}
