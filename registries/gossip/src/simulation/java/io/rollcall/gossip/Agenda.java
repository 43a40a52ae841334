package io.rollcall.gossip;

import java.util.PriorityQueue;

/** A task scheduler that runs on virtual time, measured in nanoseconds. This class is not thread-safe. */
public final class Agenda {
    private final PriorityQueue<Entry> entries = new PriorityQueue<>();
    private long now;
    private long nextSequence;

    /** Creates an empty scheduler at time 0. */
    public Agenda() {}

    private record Entry(long dueNanos, long sequence, Runnable task) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            int byTime = Long.compare(dueNanos, other.dueNanos);
            return byTime == 0 ? Long.compare(sequence, other.sequence) : byTime;
        }
    }

    /** Returns the virtual time in nanoseconds. */
    public long now() {
        return now;
    }

    /**
     * Schedules a task after {@code delayNanos} nanoseconds. Tasks that are due at the same time run in the order in which
     * they were added.
     */
    public void add(long delayNanos, Runnable task) {
        entries.add(new Entry(now + Math.max(0, delayNanos), nextSequence++, task));
    }

    /** Advances the time by {@code durationNanos} nanoseconds, and runs each task when it becomes due. */
    public void advance(long durationNanos) {
        long endNanos = now + durationNanos;
        for (Entry entry = entries.peek(); entry != null && entry.dueNanos <= endNanos; entry = entries.peek()) {
            entries.remove();
            now = entry.dueNanos;
            entry.task.run();
        }
        now = endNanos;
    }
}
