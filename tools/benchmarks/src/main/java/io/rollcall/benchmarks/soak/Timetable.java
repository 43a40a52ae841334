package io.rollcall.benchmarks.soak;

import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.random.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Starts and stops faults on a schedule. This class is not thread-safe. */
final class Timetable {
    private record Entry(Duration offset, Runnable action) {}

    private final List<Entry> entries = new ArrayList<>();

    /** Schedules {@code fault} with a random start time within the round, and a random duration. */
    void add(Fault fault, Randomness random) {
        Duration start = randomDuration(SoakConfig.FAULT_START_WINDOW, random);
        entries.add(new Entry(start, fault.start()));
        entries.add(new Entry(start.plus(randomDuration(SoakConfig.MAX_FAULT_DURATION, random)), fault.stop()));
    }

    private static Duration randomDuration(Duration max, Randomness random) {
        return Duration.ofNanos((long) (max.toNanos() * random.nextDouble()));
    }

    /** Runs the schedule and returns when all faults have stopped. */
    void run() throws InterruptedException {
        entries.sort(Comparator.comparing(Entry::offset));
        Duration now = Duration.ZERO;
        for (Entry entry : entries) {
            Delay.sleep(entry.offset.minus(now));
            now = entry.offset;
            entry.action.run();
        }
    }
}
