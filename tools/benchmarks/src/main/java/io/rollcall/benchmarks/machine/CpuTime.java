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
 * @param all the total time of all CPUs
 * @param busy the time spent working for this machine
 * @param stolen the time that the hypervisor gave to other machines
 * @param own the time used by this process and its terminated child processes
 */
record CpuTime(long all, long busy, long stolen, long own) {
    private static final Path MACHINE = Path.of("/proc/stat");
    private static final Path PROCESS = Path.of("/proc/self/stat");
    /**
     * The number of fields to read from /proc/stat: user, nice, system, idle, iowait, irq, softirq and steal. The user
     * field already includes guest time.
     */
    private static final int FIELDS = 8;

    private static final int IDLE = 3;
    private static final int WAITING = 4;
    private static final int STEAL = 7;
    /**
     * The index of the utime field in /proc/self/stat, counted from the end of the process name. The next fields are
     * stime, cutime and cstime.
     */
    private static final int OWN = 12;

    private static final int OWN_END = 16;

    /** Returns the current counters, or null if the operating system does not provide them. */
    static @Nullable CpuTime read() {
        try {
            String first = Files.readAllLines(MACHINE).get(0);
            String process = Files.readString(PROCESS);
            return parse(first, process.substring(process.lastIndexOf(')') + 1));
        } catch (IOException | RuntimeException e) {
            return null;
        }
    }

    private static CpuTime parse(String machine, String process) {
        long[] ticks = Arrays.stream(machine.strip().split(" +"))
                .skip(1)
                .limit(FIELDS)
                .mapToLong(Long::parseLong)
                .toArray();
        long own = Arrays.stream(process.split(" "), OWN, OWN_END)
                .mapToLong(Long::parseLong)
                .sum();
        long all = Arrays.stream(ticks).sum();
        return new CpuTime(all, all - ticks[IDLE] - ticks[WAITING] - ticks[STEAL], ticks[STEAL], own);
    }

    /** Describes how much CPU time the hypervisor and other processes have taken since {@code earlier}. */
    String since(CpuTime earlier) {
        double ticks = Math.max(1, all - earlier.all);
        long others = Math.max(0, busy - earlier.busy - (own - earlier.own));
        return String.format(
                Locale.ROOT,
                "%.1f%% of the CPU time was stolen by the hypervisor, %.0f%% went to other processes",
                100 * (stolen - earlier.stolen) / ticks,
                100 * others / ticks);
    }
}
