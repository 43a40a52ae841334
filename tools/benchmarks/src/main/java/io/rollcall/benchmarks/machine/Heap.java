package io.rollcall.benchmarks.machine;

import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.function.Supplier;

/** Measures the heap usage of this process. */
public final class Heap {
    /** The serial collector leaves some dead objects in place, except in every fourth full collection. */
    private static final int COLLECTIONS = 4;

    private Heap() {}

    /** Returns the bytes in use after garbage collection. */
    public static long used() {
        for (int i = 0; i < COLLECTIONS; i++) {
            System.gc();
        }
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Returns the retained size, in bytes, of the object that {@code holding} creates. */
    public static long of(Supplier<?> holding) {
        long before = used();
        Object held = holding.get();
        long bytes = used() - before;
        Reference.reachabilityFence(held);
        return bytes;
    }
}
