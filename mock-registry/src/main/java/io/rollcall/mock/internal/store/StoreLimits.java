package io.rollcall.mock.internal.store;

/**
 * The capacity limits of a store.
 *
 * @param instances the maximum total number of instances
 * @param bytes the memory limit for all instances
 * @param serviceBytes the maximum JSON size of one service's instance list
 */
public record StoreLimits(int instances, long bytes, long serviceBytes) {
    /**
     * The size limit for one service's instance list. Clients accept at most 32 MiB, and serialization needs additional
     * memory for temporary copies.
     */
    private static final long MAX_SERVICE_BYTES = 24L << 20;

    private static final int SERVICE_HEAP_DIVISOR = 24;

    /** Creates limits that also cap each service at 24 MiB or 1/24 of the heap, whichever is smaller. */
    public static StoreLimits of(int instances, long bytes) {
        long heapShare = Runtime.getRuntime().maxMemory() / SERVICE_HEAP_DIVISOR;
        return new StoreLimits(instances, bytes, Math.min(MAX_SERVICE_BYTES, heapShare));
    }
}
