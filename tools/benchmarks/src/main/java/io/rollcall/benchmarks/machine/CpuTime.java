package io.rollcall.benchmarks.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The CPU time since the machine booted, in clock ticks, as reported by Linux (see proc(5)).
 *
 * @param totalTicks the total time of all CPUs
 * @param busyTicks the time spent working for this machine
 * @param stolenTicks the time that the hypervisor gave to other machines
 * @param processTicks the time used by this process and its terminated child processes
 */
record CpuTime(long totalTicks, long busyTicks, long stolenTicks, long processTicks) {
    private static final Path MACHINE_STAT = Path.of("/proc/stat");
    private static final Path PROCESS_STAT = Path.of("/proc/self/stat");
    /**
     * The number of fields to read from /proc/stat: user, nice, system, idle, iowait, irq, softirq and steal. The user
     * field already includes guest time.
     */
    private static final int FIELD_COUNT = 8;

    private static final int IDLE_INDEX = 3;
    private static final int IOWAIT_INDEX = 4;
    private static final int STEAL_INDEX = 7;
    /**
     * The index of the utime field in /proc/self/stat, counted from the end of the process name. The next fields are
     * stime, cutime and cstime.
     */
    private static final int UTIME_INDEX = 12;

    private static final int TIMES_END_INDEX = 16;

    /** Returns the current counters, or null if the operating system does not provide them. */
    static @Nullable CpuTime read() {
        try {
            String cpuLine = Files.readAllLines(MACHINE_STAT).get(0);
            String processStat = Files.readString(PROCESS_STAT);
            return parse(cpuLine, processStat.substring(processStat.lastIndexOf(')') + 1));
        } catch (IOException | RuntimeException e) {
            return null;
        }
    }

    private static CpuTime parse(String cpuLine, String processStat) {
        long[] ticks = Arrays.stream(cpuLine.strip().split(" +"))
                .skip(1)
                .limit(FIELD_COUNT)
                .mapToLong(Long::parseLong)
                .toArray();
        long processTicks = Arrays.stream(processStat.split(" "), UTIME_INDEX, TIMES_END_INDEX)
                .mapToLong(Long::parseLong)
                .sum();
        long totalTicks = Arrays.stream(ticks).sum();
        return new CpuTime(
                totalTicks,
                totalTicks - ticks[IDLE_INDEX] - ticks[IOWAIT_INDEX] - ticks[STEAL_INDEX],
                ticks[STEAL_INDEX],
                processTicks);
    }

    /** Describes how much CPU time the hypervisor and other processes have taken since {@code start}. */
    String describeSince(CpuTime start) {
        double ticks = Math.max(1, totalTicks - start.totalTicks);
        long otherProcessTicks = Math.max(0, busyTicks - start.busyTicks - (processTicks - start.processTicks));
        return String.format(
                Locale.ROOT,
                "%.1f%% of the CPU time was stolen by the hypervisor, %.0f%% went to other processes",
                100 * (stolenTicks - start.stolenTicks) / ticks,
                100 * otherProcessTicks / ticks);
    }
}
