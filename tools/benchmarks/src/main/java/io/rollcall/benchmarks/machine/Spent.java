package io.rollcall.benchmarks.machine;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/**
 * The CPU time and heap allocation of a platform thread. Virtual threads are not supported.
 *
 * @param cpuNanos the CPU time in nanoseconds, including kernel time
 * @param bytes the allocated bytes
 */
public record Spent(long cpuNanos, long bytes) {
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    /** Returns the CPU time and memory that the current thread has used since it started. */
    public static Spent now() {
        return new Spent(THREADS.getCurrentThreadCpuTime(), THREADS.getCurrentThreadAllocatedBytes());
    }

    /** Returns the difference between this reading and {@code start}. */
    public Spent since(Spent start) {
        return new Spent(cpuNanos - start.cpuNanos, bytes - start.bytes);
    }
}
