package io.rollcall.loadbalancer.internal.candidate;

/**
 * How a working instance copes with its load while other instances are broken. This record is immutable.
 *
 * @param excessShare the capacity that standbys should add to relieve the instance, as a multiple of its weight
 * @param spareShare the fraction of the offered calls that the instance accepts as a standby, above 0 and at most 1
 */
public record Headroom(double excessShare, double spareShare) {
    /** The headroom of an instance without a queue. */
    static final Headroom FULL = new Headroom(0, 1);
}
