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
    public static long usedBytes() {
        for (int i = 0; i < COLLECTIONS; i++) {
            System.gc();
        }
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Returns the retained size, in bytes, of the object that {@code factory} creates. */
    public static long measureRetainedBytes(Supplier<?> factory) {
        long initialBytes = usedBytes();
        Object object = factory.get();
        long bytes = usedBytes() - initialBytes;
        Reference.reachabilityFence(object);
        return bytes;
    }
}
