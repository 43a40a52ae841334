package io.rollcall.benchmarks.soak;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.List;

/**
 * The resource usage of the process at one point in time.
 *
 * @param threads the number of threads
 * @param heapMegabytes the heap in use after garbage collection
 */
record ResourceLevel(int threads, int heapMegabytes) {
    private static final int MAX_THREAD_GROWTH = 60;
    private static final int MAX_HEAP_GROWTH_MEGABYTES = 12;

    /** Collects the garbage only once, because several collections would pause the fleet beyond its timeouts. */
    static ResourceLevel now() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        long heapBytes = memory.getHeapMemoryUsage().getUsed();
        return new ResourceLevel(Thread.activeCount(), (int) (heapBytes >> 20));
    }

    /**
     * Returns the minimum of several readings. A fault temporarily enlarges the thread and connection pools, so a
     * single high reading does not indicate a leak. The minimum rises only if there is a leak.
     */
    static ResourceLevel lowest(List<ResourceLevel> levels) {
        return new ResourceLevel(
                levels.stream().mapToInt(ResourceLevel::threads).min().orElseThrow(),
                levels.stream().mapToInt(ResourceLevel::heapMegabytes).min().orElseThrow());
    }

    /** Returns whether the thread count or heap usage has grown since {@code baseline} by enough to indicate a leak. */
    boolean hasGrownSince(ResourceLevel baseline) {
        return threads > baseline.threads + MAX_THREAD_GROWTH
                || heapMegabytes > baseline.heapMegabytes + MAX_HEAP_GROWTH_MEGABYTES;
    }
}
