package io.rollcall.mock.internal.store;

import io.rollcall.mock.clock.RegistryClock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Keeps the latest changes of all services for the web UI. This object's monitor guards the log. */
public final class ActivityLog {
    private static final int MAX_EVENTS = 200;

    private final RegistryClock clock;
    private final Deque<Event> events = new ArrayDeque<>();
    private long lastNumber;
    private Start start = new Start(0, 0);

    /** The start of the registry, at a time in epoch milliseconds. */
    public record Start(long time, int restoredInstances) {}

    /** A change of one instance. The numbers are consecutive and start at 1. The time is in epoch milliseconds. */
    public record Event(long number, long time, String service, String id, String description) {}

    ActivityLog(RegistryClock clock) {
        this.clock = clock;
    }

    synchronized void add(String service, String id, String description) {
        events.addLast(new Event(++lastNumber, clock.millis(), service, id, description));
        if (events.size() > MAX_EVENTS) {
            events.removeFirst();
        }
    }

    /** Starts the log anew, because restoring an instance is no change of that instance. */
    public synchronized void recordStart(int restoredInstances) {
        events.clear();
        lastNumber = 0;
        start = new Start(clock.millis(), restoredInstances);
    }

    public synchronized Start start() {
        return start;
    }

    /** Returns the latest changes, oldest first. */
    public synchronized List<Event> events() {
        return List.copyOf(events);
    }
}
