package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.time.TimeSource;

/**
 * A subscriber that records how long each registry change takes to arrive.
 *
 * <p><em>Concurrency:</em> only one thread at a time may call {@link #latestRevision}. Read the samples only while no
 * changes are arriving.
 */
abstract class Caller implements AutoCloseable {
    private final Changes changes;
    private final TimeSource time;
    private volatile Samples samples = new Samples();
    private volatile long latestRevision;
    private volatile long deliveries;

    Caller(Changes changes, TimeSource time) {
        this.changes = changes;
        this.time = time;
    }

    /** Records that all changes up to {@code revision} have arrived. */
    @SuppressWarnings("NonAtomicOperationOnVolatileField") // Only one thread writes the volatile fields.
    final void onDelivery(long revision) {
        long now = time.nanoTime();
        for (long newRevision = latestRevision == 0 ? revision : latestRevision + 1;
                newRevision <= revision;
                newRevision++) {
            samples.add(now - changes.timestampOf(newRevision));
        }
        deliveries++;
        latestRevision = revision;
    }

    final long latestRevision() {
        return latestRevision;
    }

    /** Returns the number of deliveries. One delivery may contain several changes. */
    final long deliveries() {
        return deliveries;
    }

    /** Returns the samples that were recorded since the previous call. */
    final Samples takeSamples() {
        Samples result = samples;
        samples = new Samples();
        return result;
    }

    @Override
    public abstract void close();
}
