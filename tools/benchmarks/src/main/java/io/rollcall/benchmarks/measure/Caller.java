package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.time.TimeSource;

/**
 * A subscriber that records how long each registry change takes to arrive.
 *
 * <p><em>Concurrency:</em> only one thread at a time may call {@link #heard}. Read the samples only while no changes
 * are arriving.
 */
abstract class Caller implements AutoCloseable {
    private final Changes changes;
    private final TimeSource time;
    private volatile Samples samples = new Samples();
    private volatile long heard;
    private volatile long deliveries;

    Caller(Changes changes, TimeSource time) {
        this.changes = changes;
        this.time = time;
    }

    /** Records that all changes up to {@code revision} have arrived. */
    @SuppressWarnings("NonAtomicOperationOnVolatileField") // Only one thread writes the volatile fields.
    final void heard(long revision) {
        long now = time.nanoTime();
        for (long each = heard == 0 ? revision : heard + 1; each <= revision; each++) {
            samples.add(now - changes.madeAt(each));
        }
        deliveries++;
        heard = revision;
    }

    /** Returns the latest revision that has arrived. */
    final long newest() {
        return heard;
    }

    /** Returns the number of deliveries. One delivery may contain several changes. */
    final long deliveries() {
        return deliveries;
    }

    /** Returns the samples that were recorded since the previous call. */
    final Samples takeSamples() {
        Samples taken = samples;
        samples = new Samples();
        return taken;
    }

    @Override
    public abstract void close();
}
