package io.rollcall.loadbalancer.internal.algorithm;

/**
 * Pads the start of an object to prevent false sharing with the preceding object on the heap. The padding is a
 * superclass because superclass fields come first in memory. For trailing padding, add seven longs in a further
 * subclass.
 */
@SuppressWarnings("unused")
public abstract class LeadingPadding {
    private long p0, p1, p2, p3, p4, p5, p6;

    /** Creates the padding. */
    protected LeadingPadding() {}
}
