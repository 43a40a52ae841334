package io.rollcall.cli.demo;

import io.rollcall.time.TimeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records when each instance event happened and when the caller first observed it.
 *
 * <p><em>Concurrency:</em> this object's monitor guards all state.
 */
final class EventTimeline {
    static final String KILLED = "killed";
    static final String DRAINED = "drained";
    static final String JOINED = "joined";

    private final TimeSource time;
    private final List<Event> events = new ArrayList<>();
    private final CountDownLatch unobservedEvents;

    EventTimeline(int eventCount, TimeSource time) {
        this.unobservedEvents = new CountDownLatch(eventCount);
        this.time = time;
    }

    /** Records an event that happens now. */
    synchronized void record(String type, String instance) {
        events.add(new Event(new Observation(type, instance, null, null), time.nanoTime()));
    }

    /**
     * Records that the caller has observed an event. This method has no effect if the event is unknown or was already
     * observed.
     */
    synchronized void observe(String type, String instance, String mechanism) {
        events.replaceAll(event -> {
            if (event.observation.isSeen() || !event.observation.matches(type, instance)) {
                return event;
            }
            unobservedEvents.countDown();
            double millis = Math.round((time.nanoTime() - event.timeNanos) / 1e5) / 10.0;
            return new Event(new Observation(type, instance, millis, mechanism), event.timeNanos);
        });
    }

    /** Returns whether the caller has detected that {@code instance} was killed. */
    synchronized boolean isSeenDead(String instance) {
        return events.stream()
                .map(Event::observation)
                .anyMatch(event -> event.isSeen() && event.matches(KILLED, instance));
    }

    /** Waits up to {@code seconds} until the caller has observed all events. */
    void await(int seconds) throws InterruptedException {
        unobservedEvents.await(seconds, TimeUnit.SECONDS);
    }

    /** Returns the events in chronological order. */
    synchronized List<Observation> list() {
        return events.stream().map(Event::observation).toList();
    }

    /**
     * An instance event and how the caller detected it.
     *
     * @param what the type of event
     * @param instance the instance ID
     * @param seenAfterMillis the detection delay, or null if the caller never observed the event
     * @param seenBy the detection mechanism, such as a push or failed calls
     */
    record Observation(
            String what,
            String instance,
            @Nullable Double seenAfterMillis,
            @Nullable String seenBy) {
        private boolean matches(String event, String id) {
            return what.equals(event) && instance.equals(id);
        }

        boolean isSeen() {
            return seenBy != null;
        }

        String formatDelay() {
            return seenAfterMillis == null ? "never" : seenAfterMillis + " ms";
        }

        String formatMechanism() {
            return seenBy == null ? "-" : seenBy;
        }
    }

    private record Event(Observation observation, long timeNanos) {}
}
