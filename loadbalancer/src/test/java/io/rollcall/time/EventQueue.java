package io.rollcall.time;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/** Runs the events of a simulation on virtual time, which is given in seconds. Not thread-safe. */
public final class EventQueue {
    private final VirtualTime clock = new VirtualTime();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::order));
    private long nanos;
    private long order;

    private record Event(long nanos, long order, Runnable action) {}

    public TimeSource clock() {
        return clock;
    }

    public double now() {
        return nanos / 1e9;
    }

    public void schedule(double delaySeconds, Runnable action) {
        events.add(new Event(nanos + Math.round(delaySeconds * 1e9), order++, action));
    }

    /** Advances the clock, and runs the events that become due. */
    public void advanceTime(double seconds) {
        long endNanos = nanos + Math.round(seconds * 1e9);
        while (!events.isEmpty() && events.element().nanos() <= endNanos) {
            Event event = events.remove();
            advanceTo(event.nanos());
            event.action().run();
        }
        advanceTo(endNanos);
    }

    private void advanceTo(long targetNanos) {
        clock.advance(Duration.ofNanos(targetNanos - nanos));
        nanos = targetNanos;
    }
}
