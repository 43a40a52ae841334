package com.example.actuator;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The CPU time and allocation of one or more threads. */
record ThreadUsage(long cpuNanos, long bytes) {
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private static final ThreadUsage NONE = new ThreadUsage(0, 0);

    static Map<Thread, ThreadUsage> readAllThreads() {
        Thread[] threads = new Thread[2 * Thread.activeCount()];
        int count = Thread.enumerate(threads);
        Map<Thread, ThreadUsage> usages = new HashMap<>();
        for (int i = 0; i < count; i++) {
            long id = threads[i].getId();
            ThreadUsage usage = new ThreadUsage(THREADS.getThreadCpuTime(id), THREADS.getThreadAllocatedBytes(id));
            if (usage.cpuNanos >= 0 && usage.bytes >= 0) { // The thread may have just terminated.
                usages.put(threads[i], usage);
            }
        }
        return usages;
    }

    /** Returns what the matching threads have used between two readings. */
    static ThreadUsage between(Map<Thread, ThreadUsage> start, Map<Thread, ThreadUsage> end, Predicate<Thread> filter) {
        long cpuNanos = 0;
        long bytes = 0;
        for (Thread thread : end.keySet().stream().filter(filter).toList()) {
            cpuNanos += end.get(thread).cpuNanos - start.getOrDefault(thread, NONE).cpuNanos;
            bytes += end.get(thread).bytes - start.getOrDefault(thread, NONE).bytes;
        }
        return new ThreadUsage(cpuNanos, bytes);
    }
}
