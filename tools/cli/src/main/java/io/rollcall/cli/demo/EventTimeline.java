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
    private final CountDownLatch all;

    EventTimeline(int expected, TimeSource time) {
        this.all = new CountDownLatch(expected);
        this.time = time;
    }

    /** Records an event that happens now. */
    synchronized void record(String what, String instance) {
        events.add(new Event(new Observation(what, instance, null, null), time.nanoTime()));
    }

    /**
     * Records that the caller has observed an event. This method has no effect if the event is unknown or was already
     * observed.
     */
    synchronized void observe(String what, String instance, String how) {
        events.replaceAll(event -> {
            if (event.observation.isSeen() || !event.observation.isOf(what, instance)) {
                return event;
            }
            all.countDown();
            double millis = Math.round((time.nanoTime() - event.atNanos) / 1e5) / 10.0;
            return new Event(new Observation(what, instance, millis, how), event.atNanos);
        });
    }

    /** Returns whether the caller has detected that {@code instance} was killed. */
    synchronized boolean isSeenDead(String instance) {
        return events.stream()
                .map(Event::observation)
                .anyMatch(event -> event.isSeen() && event.isOf(KILLED, instance));
    }

    /** Waits up to {@code seconds} until the caller has observed all events. */
    void await(int seconds) throws InterruptedException {
        all.await(seconds, TimeUnit.SECONDS);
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
        private boolean isOf(String event, String id) {
            return what.equals(event) && instance.equals(id);
        }

        boolean isSeen() {
            return seenBy != null;
        }

        String after() {
            return seenAfterMillis == null ? "never" : seenAfterMillis + " ms";
        }

        String through() {
            return seenBy == null ? "-" : seenBy;
        }
    }

    private record Event(Observation observation, long atNanos) {}
}
