package io.rollcall.loadbalancer.internal.algorithm;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * A counter that is padded to prevent false sharing.
 *
 * <p><em>Concurrency:</em> any thread may add atomically. {@link #get()} may miss the latest additions.
 */
public final class PaddedCounter extends PaddedCell {
    private static final VarHandle VALUE;

    static {
        try {
            VALUE = MethodHandles.lookup().findVarHandle(PaddedCell.class, "value", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    @SuppressWarnings("unused")
    private long q0, q1, q2, q3, q4, q5, q6;

    public PaddedCounter(long value) {
        this.value = value;
    }

    public long get() {
        return (long) VALUE.getOpaque(this);
    }

    public long getAndAdd(long delta) {
        return (long) VALUE.getAndAdd(this, delta);
    }
}

/** Holds the counter's value between the leading and the trailing padding. */
class PaddedCell extends LeadingPadding {
    volatile long value;
}
