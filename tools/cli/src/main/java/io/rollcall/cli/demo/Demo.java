package io.rollcall.cli.demo;

import io.rollcall.cli.terminal.Termination;
import io.rollcall.time.TimeSource;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the demo scenario with six instances and two callers. At fixed times, one instance is killed, a second instance
 * drains, and a new instance joins.
 *
 * <p><em>Concurrency:</em> a scheduler triggers the events while the command's thread waits for the calls.
 */
final class Demo implements AutoCloseable {
    private static final Duration MIN_DURATION = Duration.ofSeconds(6);
    private static final int MAX_CALLS_PER_SECOND = 1_000;
    /** A Eureka server can take up to 30 seconds to show a change. */
    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);

    private static final int OBSERVATION_TIMEOUT_SECONDS = 60;
    /** How often the round-robin caller fetches its instance list. The value matches the default of Eureka's client. */
    private static final int FETCH_INTERVAL_SECONDS = 30;

    private static final double KILL_AT = 0.2;
    private static final double DRAIN_AT = 0.45;
    private static final double JOIN_AT = 0.7;
    private static final int EVENT_COUNT = 3;

    private final int requests;
    private final Duration duration;
    private final EventTimeline timeline;
    private final CallTally tally;
    private final DemoCaller caller;
    private final RoundRobinCaller baselineCaller = new RoundRobinCaller();
    private final DemoFleet fleet;
    private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(2);

    /** Starts the instances and the caller. */
    Demo(String registry, int requests, DemoPolicy policy) {
        this.requests = requests;
        Duration requiredDuration = Duration.ofMillis(1_000L * requests / MAX_CALLS_PER_SECOND);
        this.duration = requiredDuration.compareTo(MIN_DURATION) > 0 ? requiredDuration : MIN_DURATION;
        TimeSource time = TimeSource.system();
        this.timeline = new EventTimeline(EVENT_COUNT, time);
        this.tally = new CallTally(requests);
        this.fleet = DemoFleet.start(registry, timeline);
        this.caller = new DemoCaller(registry, policy, timeline, tally, time);
    }

    /**
     * Runs the scenario.
     *
     * @return the report, or null if the user interrupted the demo
     */
    @Nullable
    DemoReport run(PrintWriter out, boolean live, Termination termination) {
        caller.service().awaitInstances(DemoMember.INITIAL_MEMBERS.size(), STARTUP_TIMEOUT);
        baselineCaller.fetch(caller.service());
        try (Screen screen = new Screen(out, live, requests, tally, timeline, caller.service());
                Load load = new Load(this::call, requests, duration)) {
            screen.start();
            load.start();
            List<Future<?>> events = scheduleEvents();
            while (!load.await(100)) {
                if (termination.isRequested()) {
                    return null;
                }
            }
            for (Future<?> event : events) {
                event.get();
            }
            timeline.await(OBSERVATION_TIMEOUT_SECONDS);
        } catch (InterruptedException e) {
            return null;
        } catch (ExecutionException e) {
            throw new IllegalStateException("The demo failed: " + e.getCause(), e);
        }
        return tally.report(timeline, baselineCaller.failures());
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
        caller.close();
        fleet.close();
    }

    /** Sends one request from each caller. */
    private void call() {
        caller.call();
        baselineCaller.call();
    }

    private List<Future<?>> scheduleEvents() {
        scheduler.scheduleWithFixedDelay(
                () -> baselineCaller.fetch(caller.service()),
                FETCH_INTERVAL_SECONDS,
                FETCH_INTERVAL_SECONDS,
                TimeUnit.SECONDS);
        return List.of(
                scheduleAt(KILL_AT, fleet::kill), scheduleAt(DRAIN_AT, fleet::drain), scheduleAt(JOIN_AT, fleet::join));
    }

    private Future<?> scheduleAt(double fraction, Runnable event) {
        return scheduler.schedule(event, (long) (fraction * duration.toMillis()), TimeUnit.MILLISECONDS);
    }
}
