package io.rollcall.gossip;

import java.util.PriorityQueue;

/** A task scheduler that runs on virtual time, measured in nanoseconds. This class is not thread-safe. */
public final class Agenda {
    private final PriorityQueue<Entry> entries = new PriorityQueue<>();
    private long now;
    private long numbers;

    /** Creates an empty scheduler at time 0. */
    public Agenda() {}

    private record Entry(long due, long number, Runnable task) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            int byTime = Long.compare(due, other.due);
            return byTime == 0 ? Long.compare(number, other.number) : byTime;
        }
    }

    /** Returns the virtual time in nanoseconds. */
    public long now() {
        return now;
    }

    /**
     * Schedules a task after {@code delay} nanoseconds. Tasks that are due at the same time run in the order in which
     * they were added.
     */
    public void add(long delay, Runnable task) {
        entries.add(new Entry(now + Math.max(0, delay), numbers++, task));
    }

    /** Advances the time by {@code duration} nanoseconds, and runs each task when it becomes due. */
    public void pass(long duration) {
        long end = now + duration;
        for (Entry next = entries.peek(); next != null && next.due <= end; next = entries.peek()) {
            entries.remove();
            now = next.due;
            next.task.run();
        }
        now = end;
    }
}
